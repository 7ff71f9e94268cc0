package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import java.util.Arrays;

/** The sum of floats. */
final class DoubleSum extends Accumulator {
    private final DataType type;
    private final DataType result;
    private final int widthBytes;
    private double[] sums = new double[0];

    DoubleSum(DataType type, DataType result) {
        this.type = type;
        this.result = result;
        this.widthBytes = result.shape().widthBytes();
    }

    @Override
    protected void resize(int capacity) {
        sums = Arrays.copyOf(sums, capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput in = DoubleInput.of(arguments[0], type);
        for (int i = 0; i < rowCount; i++) {
            sums[groups[i]] += in.at(i);
        }
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        sums[group] += FloatSum.of(DoubleInput.of(arguments[0], type), rowCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        sums[group] += ((DoubleSum) other).sums[otherGroup];
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        double[] theirs = ((DoubleSum) other).sums;
        for (int i = 0; i < count; i++) {
            sums[groups[i]] += theirs[otherGroups[i]];
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        StateBytes.putFloating(out, sums[group], widthBytes);
    }

    @Override
    public void read(int group, StateInput in) {
        sums[group] += in.floating(widthBytes);
    }

    @Override
    protected Column finish(int groupCount) {
        // Merged parts store these sums, and the bits of a NaN depend on the processor.
        return Kernels.doubles(result, groupCount, g -> Double.isNaN(sums[g]) ? Double.NaN : sums[g]);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * sums.length;
    }
}
