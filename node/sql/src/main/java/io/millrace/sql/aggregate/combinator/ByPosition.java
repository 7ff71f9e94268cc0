package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.ArrayElements;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;

/** -ForEach: each position in a group's arrays is a group of the inner accumulator. */
final class ByPosition extends Accumulator {
    private static final int[] NO_POSITIONS = {};

    private final Accumulator inner;
    /** By group and position. */
    private int[][] innerGroups = new int[0][];
    private int innerCount;

    ByPosition(Accumulator inner) {
        this.inner = inner;
    }

    @Override
    protected void resize(int capacity) {
        int from = innerGroups.length;
        innerGroups = Arrays.copyOf(innerGroups, capacity);
        Arrays.fill(innerGroups, from, capacity, NO_POSITIONS);
    }

    /** The inner groups of at least {@code length} positions; not yet reserved. */
    private int[] extend(int group, int length) {
        int from = innerGroups[group].length;
        if (length > from) {
            innerGroups[group] = Arrays.copyOf(innerGroups[group], Allowance.arrayLength(length, Integer.BYTES));
            for (int i = from; i < length; i++) {
                innerGroups[group][i] = innerCount++;
            }
        }
        return innerGroups[group];
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        ArrayElements elements = new ArrayElements(arguments, groups, rowCount, ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH);
        int at = 0;
        for (int row = 0; row < rowCount; row++) {
            int length = elements.lengthAt(row);
            System.arraycopy(extend(groups[row], length), 0, elements.groups(), at, length);
            at += length;
        }
        inner.add(elements.columns(), elements.groups(), at, innerCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ByPosition that = (ByPosition) other;
        int[] from = that.innerGroups[otherGroup];
        int[] to = extend(group, from.length);
        inner.reserve(innerCount);
        for (int i = 0; i < from.length; i++) {
            inner.merge(to[i], that.inner, from[i]);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putLittleEndian(innerGroups[group].length, 8);
        for (int innerGroup : innerGroups[group]) {
            inner.write(innerGroup, out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        int length = in.count(in.signed(8), 1);
        int[] to = extend(group, length);
        for (int i = 0; i < length; i++) {
            inner.reserve(to[i] + 1); // one by one: the length from the input may be wrong
            inner.read(to[i], in);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return GroupedSet.arrays(inner.result(innerCount), groupCount, g -> innerGroups[g]);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return inner.sizeBytes(innerCount) + 4L * innerCount + 20L * innerGroups.length;
    }
}
