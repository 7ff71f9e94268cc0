package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.OrderedLongs;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.bulk.IntegerBounds;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.Arrays;

/** min, max, any and anyLast of integers and floats of up to 8 bytes. NaN is the least or greatest only if there is nothing else. */
final class ChosenNumber extends Accumulator {
    private final DataType type;
    private final OrderedLongs numbers;
    private final ValueChoice choice;
    private final boolean isInteger;
    /** For a group without a value, the key that every other key replaces. */
    private long[] keys = new long[0];
    private boolean[] hasValue = new boolean[0];

    ChosenNumber(DataType type, ValueChoice choice) {
        this.type = type;
        this.numbers = new OrderedLongs(type);
        this.choice = choice;
        this.isInteger = type.shape() instanceof Shape.OfInteger;
    }

    @Override
    protected void resize(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
        Arrays.fill(keys, hasValue.length, capacity, choice == ValueChoice.LEAST ? Long.MAX_VALUE : Long.MIN_VALUE);
        hasValue = Arrays.copyOf(hasValue, capacity);
    }

    private void offer(int group, long key) {
        if (!hasValue[group]) {
            hasValue[group] = true;
            keys[group] = key;
        } else if (replaces(key, keys[group])) {
            keys[group] = key;
        }
    }

    private boolean replaces(long key, long held) {
        if (choice == ValueChoice.GREATEST) {
            return key > held ? !numbers.isNaN(key) : numbers.isNaN(held);
        }
        return choice == ValueChoice.LEAST ? key < held : choice == ValueChoice.LAST;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        long[] rows = numbers.keysOf(arguments[0], rowCount);
        if (choice == ValueChoice.LEAST) {
            keepLeast(rows, groups);
        } else if (choice == ValueChoice.GREATEST && isInteger) {
            keepGreatest(rows, groups);
        } else {
            for (int i = 0; i < rowCount; i++) {
                offer(groups[i], rows[i]);
            }
        }
    }

    private void keepLeast(long[] rows, int[] groups) {
        for (int i = 0; i < rows.length; i++) {
            keys[groups[i]] = Math.min(keys[groups[i]], rows[i]);
            hasValue[groups[i]] = true;
        }
    }

    private void keepGreatest(long[] rows, int[] groups) {
        for (int i = 0; i < rows.length; i++) {
            keys[groups[i]] = Math.max(keys[groups[i]], rows[i]);
            hasValue[groups[i]] = true;
        }
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        if (rowCount == 0) {
            return;
        }
        if (!choice.compares()) {
            int row = choice == ValueChoice.FIRST ? 0 : rowCount - 1;
            offer(group, numbers.keysOf(arguments[0].slice(row, row + 1), 1)[0]);
        } else if (isInteger) {
            IntegerBounds range = IntegerBounds.of(arguments[0], type.shape().isSigned(), rowCount);
            offer(group, numbers.keyOf(choice == ValueChoice.LEAST ? range.least() : range.greatest()));
        } else {
            long[] rows = numbers.keysOf(arguments[0], rowCount);
            long best = rows[0];
            for (long key : rows) {
                best = replaces(key, best) ? key : best;
            }
            offer(group, best);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ChosenNumber that = (ChosenNumber) other;
        if (that.hasValue[otherGroup]) {
            offer(group, that.keys[otherGroup]);
        }
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        for (int i = 0; i < count; i++) {
            merge(groups[i], other, otherGroups[i]);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.put(hasValue[group] ? 1 : 0);
        if (hasValue[group]) {
            numbers.write(keys[group], out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        if (in.flag()) {
            offer(group, numbers.read(in));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        ColumnBuilder out = type.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            if (hasValue[g]) {
                numbers.append(keys[g], out);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 9L * keys.length;
    }
}
