package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.LongInput;
import java.util.Arrays;

/** -Resample: the last argument sorts a group's rows into intervals, and each interval is a group of the inner accumulator. */
final class ByInterval extends Accumulator {
    /** From {@code start} to before {@code end}. */
    record Intervals(long start, long end, long step) {
        private static final int MAX_COUNT = 1 << 20;

        Intervals {
            if (step <= 0 || end <= start
                    || Long.compareUnsigned(Long.divideUnsigned(end - start - 1, step), MAX_COUNT) >= 0) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "Resample needs 1 to " + MAX_COUNT
                        + " intervals: start=" + start + " end=" + end + " step=" + step);
            }
        }

        int indexOf(long key) {
            return (int) Long.divideUnsigned(key - start, step);
        }
    }

    private final Accumulator inner;
    private final Intervals intervals;
    private final int count;
    private final boolean isSigned;

    ByInterval(Accumulator inner, Intervals intervals, boolean isSigned) {
        this.inner = inner;
        this.intervals = intervals;
        this.count = intervals.indexOf(intervals.end() - 1) + 1;
        this.isSigned = isSigned;
    }

    @Override
    protected void resize(int capacity) {
        inner.reserve(Allowance.arrayLength((long) capacity * count, 1));
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        LongInput keys = LongInput.of(arguments[arguments.length - 1], isSigned);
        byte[] wanted = new byte[rowCount];
        int[] innerGroups = new int[rowCount];
        for (int row = 0; row < rowCount; row++) {
            long key = keys.at(row);
            if (key >= intervals.start() && key < intervals.end() && (isSigned || key >= 0)) {
                wanted[row] = 1;
                innerGroups[row] = groups[row] * count + intervals.indexOf(key);
            }
        }
        SameStates.addSome(inner, Arrays.copyOf(arguments, arguments.length - 1), innerGroups, wanted, rowCount,
                groupCount * count);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        for (int i = 0; i < count; i++) {
            inner.merge(group * count + i, ((ByInterval) other).inner, otherGroup * count + i);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        for (int i = 0; i < count; i++) {
            inner.write(group * count + i, out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        for (int i = 0; i < count; i++) {
            inner.read(group * count + i, in);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        int[] offsets = new int[groupCount + 1];
        Arrays.setAll(offsets, g -> g * count);
        return new ArrayColumn(offsets, 0, groupCount, inner.result(groupCount * count));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return inner.sizeBytes(groupCount * count);
    }
}
