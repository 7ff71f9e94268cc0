package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;

/** avg of floats, and with a second argument avgWeighted. */
final class FloatAverage extends Accumulator {
    private final List<DataType> types;
    private final boolean isWeighted;
    private double[] sums = new double[0];
    private double[] weights = new double[0];

    FloatAverage(List<DataType> types) {
        this.types = types;
        this.isWeighted = types.size() == 2;
    }

    @Override
    protected void resize(int capacity) {
        sums = Arrays.copyOf(sums, capacity);
        weights = Arrays.copyOf(weights, capacity);
    }

    private void take(int group, double sum, double weight) {
        sums[group] += sum;
        weights[group] += weight;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput in = DoubleInput.of(arguments[0], types.getFirst());
        if (isWeighted) {
            DoubleInput weight = DoubleInput.of(arguments[1], types.getLast());
            for (int i = 0; i < rowCount; i++) {
                take(groups[i], in.at(i) * weight.at(i), weight.at(i));
            }
        } else {
            for (int i = 0; i < rowCount; i++) {
                take(groups[i], in.at(i), 1);
            }
        }
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        if (isWeighted) {
            super.addRowsToGroup(arguments, group, rowCount);
        } else {
            take(group, FloatSum.of(DoubleInput.of(arguments[0], types.getFirst()), rowCount), rowCount);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        FloatAverage that = (FloatAverage) other;
        take(group, that.sums[otherGroup], that.weights[otherGroup]);
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        for (int i = 0; i < count; i++) {
            merge(groups[i], other, otherGroups[i]);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        if (isWeighted) {
            StateBytes.putOwnMark(out);
            StateBytes.putFloating(out, sums[group], 8);
            StateBytes.putFloating(out, weights[group], 8);
        } else {
            StateBytes.putFloating(out, sums[group], 8);
            out.putVarint((long) weights[group]);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        if (isWeighted) {
            StateBytes.readOwnMark(in);
        }
        take(group, in.floating(8), isWeighted ? in.floating(8) : (double) in.varint());
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.doubles(NumberType.FLOAT64, groupCount, g -> sums[g] / weights[g]);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 16L * sums.length;
    }
}
