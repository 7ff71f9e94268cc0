package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;

/** Kahan's summation: what an addition rounds away is taken into the next one. */
final class KahanSum extends Accumulator {
    private final DataType type;
    private double[] sums = new double[0];
    private double[] excesses = new double[0]; // the rounding error of each sum

    KahanSum(DataType type) {
        this.type = type;
    }

    @Override
    protected void resize(int capacity) {
        sums = Arrays.copyOf(sums, capacity);
        excesses = Arrays.copyOf(excesses, capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput in = DoubleInput.of(arguments[0], type);
        for (int i = 0; i < rowCount; i++) {
            take(groups[i], in.at(i), 0);
        }
    }

    private void take(int group, double value, double excess) {
        double corrected = value - excesses[group];
        double sum = sums[group] + corrected;
        excesses[group] = sum - sums[group] - corrected + excess;
        sums[group] = sum;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        KahanSum that = (KahanSum) other;
        take(group, that.sums[otherGroup], that.excesses[otherGroup]);
    }

    @Override
    protected boolean isUnchangedByMergingFrom() {
        return true;
    }

    @Override
    public void write(int group, ByteSink out) {
        StateBytes.putFloating(out, sums[group], 8);
        StateBytes.putFloating(out, excesses[group], 8);
    }

    @Override
    public void read(int group, StateInput in) {
        take(group, in.floating(8), in.floating(8));
    }

    @Override
    protected Column finish(int groupCount) {
        return ColumnShapes.ofDoubles(NumberType.FLOAT64, Arrays.copyOf(sums, groupCount), groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 16L * sums.length;
    }
}
