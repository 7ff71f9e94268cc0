package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;

/** For each row, the sum or average of the last rows. Keeps the running totals. */
final class MovingSums extends ListAccumulator {
    private final DataType argument;
    private final NumberBits sums;
    /** In rows; 0 for all rows of the group. */
    private final long window;
    private final boolean isAverage;

    MovingSums(DataType argument, NumberBits sums, long window, boolean isAverage) {
        this.argument = argument;
        this.sums = sums;
        this.window = window;
        this.isAverage = isAverage;
    }

    private long total(int group) {
        return size(group) == 0 ? 0 : at(group, size(group) - 1);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Kernels.RowToLong values = sums.rows(arguments[0], argument);
        for (int row = 0; row < rowCount; row++) {
            append(groups[row], sums.plus(total(groups[row]), values.apply(row)));
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        MovingSums that = (MovingSums) other;
        long before = total(group);
        for (int i = 0, size = that.size(otherGroup); i < size; i++) {
            append(group, sums.plus(before, that.at(otherGroup, i)));
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(size(group));
        for (int i = 0; i < size(group); i++) {
            sums.write(at(group, i), out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        long before = total(group);
        for (int left = in.varintCount(Long.BYTES); left > 0; left--) {
            append(group, sums.plus(before, sums.read(in)));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(sums.type(), groupCount, (group, out) -> {
            long rowCount = window == 0 ? size(group) : window;
            for (int i = 0; i < size(group); i++) {
                long sum = sums.minus(at(group, i), i < rowCount ? 0 : at(group, (int) (i - rowCount)));
                if (sums.type().isFloating()) {
                    Append.floating(out, Double.longBitsToDouble(sum) / (isAverage ? rowCount : 1));
                } else {
                    Append.bits(out, sum);
                }
            }
        });
    }
}
