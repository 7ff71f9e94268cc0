package io.millrace.sql.aggregate;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.RowSort;
import java.util.Arrays;

/** An accumulator whose state is a list of longs for each group. Merging appends one list to the other. */
public abstract class ListAccumulator extends Accumulator {
    private static final long[] EMPTY = {};

    private long[][] lists = new long[0][];
    private int[] sizes = new int[0];
    private long heldBytes;

    @Override
    protected final void resize(int capacity) {
        lists = Arrays.copyOf(lists, capacity);
        Arrays.fill(lists, sizes.length, capacity, EMPTY);
        sizes = Arrays.copyOf(sizes, capacity);
    }

    protected final void append(int group, long value) {
        int size = sizes[group];
        if (size == lists[group].length) {
            lists[group] = Arrays.copyOf(lists[group], Allowance.grownLength(size, 4, Long.BYTES));
            heldBytes += (long) Long.BYTES * (lists[group].length - size);
        }
        lists[group][sizes[group]++] = value;
    }

    protected final void append(int group, long first, long second) {
        append(group, first);
        append(group, second);
    }

    protected final int size(int group) {
        return sizes[group];
    }

    protected final long at(int group, int index) {
        return lists[group][index];
    }

    /** A copy of a list of pairs, sorted by the first of each pair as an unsigned number. Ties keep their order, or go by the second. */
    protected final long[] sortedPairs(int group, boolean isTieBySecond) {
        long[] list = lists[group];
        int[] order = RowSort.sort(sizes[group] / 2,
                (a, b) -> isTieBySecond && list[2 * a] == list[2 * b] ? Long.compare(list[2 * a + 1], list[2 * b + 1])
                        : Long.compareUnsigned(list[2 * a], list[2 * b]));
        long[] sorted = new long[Allowance.arrayLength(sizes[group], Long.BYTES)];
        Arrays.setAll(sorted, i -> list[2 * order[i / 2] + i % 2]);
        return sorted;
    }

    /** Writes a flag for "not sorted", the number of pairs, and the pairs. */
    protected final void writePairs(int group, int firstBytes, int secondBytes, ByteSink out) {
        out.put(0);
        out.putLittleEndian(sizes[group] / 2, Long.BYTES);
        for (int i = 0; i < sizes[group]; i++) {
            out.putLittleEndian(lists[group][i], i % 2 == 0 ? firstBytes : secondBytes);
        }
    }

    /** Reads what {@link #writePairs} puts before the pairs. */
    protected static int readPairCount(StateInput in, int pairBytes) {
        in.flag();
        return in.count(in.signed(Long.BYTES), pairBytes);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ListAccumulator that = (ListAccumulator) other;
        for (int i = 0, size = that.size(otherGroup); i < size; i++) {
            append(group, that.at(otherGroup, i));
        }
    }

    @Override
    public final long sizeBytes(int groupCount) {
        return heldBytes + 28L * sizes.length;
    }
}
