package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/** Spearman's correlation. Keeps all pairs, as the bits of doubles. */
final class RankCorrelation extends ListAccumulator {
    private final List<DataType> types;

    RankCorrelation(List<DataType> types) {
        this.types = types;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput x = DoubleInput.of(arguments[0], types.getFirst());
        DoubleInput y = DoubleInput.of(arguments[1], types.getLast());
        for (int row = 0; row < rowCount; row++) {
            if (!Double.isNaN(x.at(row)) && !Double.isNaN(y.at(row))) {
                append(groups[row], Double.doubleToLongBits(x.at(row)), Double.doubleToLongBits(y.at(row)));
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(size(group) / 2);
        out.putVarint(size(group) / 2);
        for (int side = 0; side < 2; side++) {
            for (int i = side; i < size(group); i += 2) {
                out.putLittleEndian(at(group, i), Double.BYTES);
            }
        }
    }

    @Override
    public void read(int group, StateInput in) {
        int count = in.varintCount(2 * Double.BYTES);
        in.require(in.varint() == count, "the samples have different sizes");
        StateInput first = new StateInput().over(in.bytes(), in.skip(count * Double.BYTES), in.position());
        for (int i = 0; i < count; i++) {
            append(group, first.signed(Double.BYTES), in.signed(Double.BYTES));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.doubles(NumberType.FLOAT64, groupCount, group -> {
            double[] x = ranks(group, 0);
            double[] y = ranks(group, 1);
            double squares = 0;
            for (int i = 0; i < x.length; i++) {
                squares += (x[i] - y[i]) * (x[i] - y[i]);
            }
            double n = x.length;
            return 1 - 6 * squares / (n * (n * n - 1));
        });
    }

    /** Equal values share the mean of their ranks. */
    private double[] ranks(int group, int side) {
        IntToDoubleFunction value = i -> Double.longBitsToDouble(at(group, 2 * i + side)) + 0.0;
        RowComparator order = (a, b) -> Double.compare(value.applyAsDouble(a), value.applyAsDouble(b));
        int[] sorted = RowSort.sort(size(group) / 2, order);
        double[] ranks = new double[Allowance.arrayLength(sorted.length, Double.BYTES)];
        for (int from = 0, end = 0; from < sorted.length; from = end) {
            while (end < sorted.length && order.compare(sorted[from], sorted[end]) == 0) {
                end++;
            }
            for (int i = from; i < end; i++) {
                ranks[sorted[i]] = (from + end + 1.0) / 2;
            }
        }
        return ranks;
    }
}
