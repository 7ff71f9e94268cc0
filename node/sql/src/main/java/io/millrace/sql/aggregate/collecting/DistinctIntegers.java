package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.SlidingState;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Counts distinct integers, for a plain call. It takes a fraction of the memory of {@link UniqExact}, because it keeps no order. Only
 * projections store its bytes.
 */
final class DistinctIntegers extends DistinctCount implements SlidingState.Source {
    private static final int SET_BYTES = 48;
    private static final int RUN_ROWS = 256;
    private static final int CACHED_BYTES = 256 << 10;

    private final DataType type;
    private final int widthBytes;
    private IntegerSet[] sets = new IntegerSet[0];
    private long tableBytes;

    /** @param type of up to 8 bytes */
    DistinctIntegers(DataType type) {
        this.type = type;
        this.widthBytes = type.shape().widthBytes();
    }

    @Override
    protected void resize(int capacity) {
        sets = Arrays.copyOf(sets, capacity);
    }

    private IntegerSet of(int group) {
        if (sets[group] == null) {
            sets[group] = new IntegerSet(widthBytes > Integer.BYTES);
        }
        return sets[group];
    }

    @Override
    void insertRows(Column[] arguments, int[] groups, int rowCount) {
        LongInput values = LongInput.of(arguments[0], false);
        int[] touched = new int[Math.min(rowCount, RUN_ROWS)];
        for (int from = 0; from < rowCount; from += RUN_ROWS) {
            int end = Math.min(rowCount, from + RUN_ROWS);
            if (tableBytes > CACHED_BYTES) {
                touch(values, groups, from, end, touched);
            }
            insert(values, groups, from, end);
        }
    }

    /** Prefetches the slots. What it reads goes to {@code out}, so that the compiler does not drop the reads. */
    private void touch(LongInput values, int[] groups, int from, int end, int[] out) {
        for (int row = from; row < end; row++) {
            IntegerSet set = sets[groups[row]];
            out[row - from] = set == null ? 0 : set.touch(values.at(row));
        }
    }

    private void insert(LongInput values, int[] groups, int from, int end) {
        for (int row = from; row < end; row++) {
            tableBytes += of(groups[row]).add(values.at(row));
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        IntegerSet theirs = ((DistinctIntegers) other).sets[otherGroup];
        if (theirs != null) {
            tableBytes += of(group).addAll(theirs);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(of(group).size());
        of(group).forEach(value -> out.putLittleEndian(value, widthBytes));
    }

    @Override
    public void read(int group, StateInput in) {
        int count = in.varintCount(widthBytes);
        tableBytes += of(group).reserve(count);
        for (int i = 0; i < count; i++) {
            tableBytes += of(group).add(in.integer(widthBytes, false));
        }
    }

    @Override
    public Optional<SlidingState> slideOver(Column[] arguments, int rowCount) {
        return Optional.of(new SlidingDistinct(List.of(type), arguments, rowCount));
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.longs(NumberType.UINT64, groupCount, group -> sets[group] == null ? 0 : sets[group].size());
    }

    @Override
    public long sizeBytes(int groupCount) {
        return tableBytes + (long) SET_BYTES * groupCount;
    }
}
