package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.OrderedLongs;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.function.IntToLongFunction;

/** min, max, any and anyLast of integers and floats of up to 8 bytes. NaN is the least or greatest only if there is nothing else. */
final class ChosenNumber extends Accumulator {
    private final DataType type;
    private final OrderedLongs numbers;
    private final ValueChoice choice;
    private long[] keys = new long[0];
    private boolean[] hasValue = new boolean[0];

    ChosenNumber(DataType type, ValueChoice choice) {
        this.type = type;
        this.numbers = new OrderedLongs(type);
        this.choice = choice;
    }

    @Override
    protected void resize(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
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
        IntToLongFunction in = numbers.of(arguments[0]);
        for (int i = 0; i < rowCount; i++) {
            offer(groups[i], in.applyAsLong(i));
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
