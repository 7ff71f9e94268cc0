package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import java.util.Arrays;

/** The sum of integers of up to 8 bytes, which wraps around. Its loops read each width as it is. */
final class IntegerSum extends Accumulator {
    private final boolean isSigned;
    private final DataType result;
    private final int resultBytes;
    private long[] sums = new long[0];

    IntegerSum(DataType type, DataType result) {
        this.isSigned = type.shape().isSigned();
        this.result = result;
        this.resultBytes = result.shape().widthBytes();
    }

    @Override
    protected void resize(int capacity) {
        sums = Arrays.copyOf(sums, capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        addByGroup(arguments[0], isSigned, groups, rowCount, sums);
    }

    @Override
    protected boolean takesRuns() {
        return true;
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        sums[group] += total(arguments[0], isSigned, rowCount);
    }

    static void addByGroup(Column column, boolean isSigned, int[] groups, int rowCount, long[] sums) {
        switch (column) {
            case ByteColumn c -> add(c.values(), c.offset(), isSigned ? -1 : 0xFFL, groups, rowCount, sums);
            case ShortColumn c -> add(c.values(), c.offset(), isSigned ? -1 : 0xFFFFL, groups, rowCount, sums);
            case IntColumn c -> add(c.values(), c.offset(), isSigned ? -1 : 0xFFFF_FFFFL, groups, rowCount, sums);
            case LongColumn c -> add(c.values(), c.offset(), groups, rowCount, sums);
            default -> throw new IllegalArgumentException("no integers in " + column.getClass().getSimpleName());
        }
    }

    private static void add(byte[] values, int offset, long mask, int[] groups, int rowCount, long[] sums) {
        for (int i = 0; i < rowCount; i++) {
            sums[groups[i]] += values[offset + i] & mask;
        }
    }

    private static void add(short[] values, int offset, long mask, int[] groups, int rowCount, long[] sums) {
        for (int i = 0; i < rowCount; i++) {
            sums[groups[i]] += values[offset + i] & mask;
        }
    }

    private static void add(int[] values, int offset, long mask, int[] groups, int rowCount, long[] sums) {
        for (int i = 0; i < rowCount; i++) {
            sums[groups[i]] += values[offset + i] & mask;
        }
    }

    private static void add(long[] values, int offset, int[] groups, int rowCount, long[] sums) {
        for (int i = 0; i < rowCount; i++) {
            sums[groups[i]] += values[offset + i];
        }
    }

    /** Exact for integers of up to 4 bytes. */
    static long total(Column column, boolean isSigned, int rowCount) {
        return switch (column) {
            case ByteColumn c -> total(c.values(), c.offset(), c.offset() + rowCount, isSigned ? -1 : 0xFFL);
            case ShortColumn c -> total(c.values(), c.offset(), c.offset() + rowCount, isSigned ? -1 : 0xFFFFL);
            case IntColumn c -> total(c.values(), c.offset(), c.offset() + rowCount, isSigned ? -1 : 0xFFFF_FFFFL);
            case LongColumn c -> total(c.values(), c.offset(), c.offset() + rowCount);
            default -> throw new IllegalArgumentException("no integers in " + column.getClass().getSimpleName());
        };
    }

    private static long total(byte[] values, int from, int end, long mask) {
        long sum = 0;
        for (int i = from; i < end; i++) {
            sum += values[i] & mask;
        }
        return sum;
    }

    private static long total(short[] values, int from, int end, long mask) {
        long sum = 0;
        for (int i = from; i < end; i++) {
            sum += values[i] & mask;
        }
        return sum;
    }

    private static long total(int[] values, int from, int end, long mask) {
        long sum = 0;
        for (int i = from; i < end; i++) {
            sum += values[i] & mask;
        }
        return sum;
    }

    private static long total(long[] values, int from, int end) {
        long sum = 0;
        for (int i = from; i < end; i++) {
            sum += values[i];
        }
        return sum;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        sums[group] += ((IntegerSum) other).sums[otherGroup];
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        long[] theirs = ((IntegerSum) other).sums;
        for (int i = 0; i < count; i++) {
            sums[groups[i]] += theirs[otherGroups[i]];
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putLittleEndian(sums[group], resultBytes);
    }

    @Override
    public void read(int group, StateInput in) {
        sums[group] += in.signed(resultBytes);
    }

    @Override
    protected Column finish(int groupCount) {
        return ColumnShapes.ofLongs(result, Arrays.copyOf(sums, groupCount), groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * sums.length;
    }
}
