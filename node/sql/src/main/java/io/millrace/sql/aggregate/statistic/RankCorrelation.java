package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.IntToDoubleFunction;

/** Spearman's correlation. */
final class RankCorrelation extends PointList {
    RankCorrelation(List<DataType> types) {
        super(types);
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
        IntToDoubleFunction value = i -> value(group, i, side) + 0.0;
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
