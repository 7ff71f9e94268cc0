package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.number.SpecialMath;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;

/**
 * The t-test of two samples. A row belongs to the second sample if its second argument is not 0.
 *
 * @param isPooled Student's test, which assumes equal variances; else Welch's
 */
record TwoSamples(boolean isPooled) implements DoublesAccumulator.Summary {
    // Each is the place of the first sample's number, and the second sample's follows.
    private static final int COUNT = 0;
    private static final int SUM = 2;
    private static final int SQUARES = 4;

    @Override
    public int length() {
        return SQUARES + 2;
    }

    @Override
    public void ofRow(double x, double y, double[] state) {
        int sample = y == 0 ? 0 : 1;
        Arrays.fill(state, 0);
        state[COUNT + sample] = 1;
        state[SUM + sample] = x;
        state[SQUARES + sample] = x * x;
    }

    @Override
    public void write(double[] state, ByteSink out) {
        DoublesAccumulator.writeFrom(0, state, Double.BYTES, out);
    }

    @Override
    public void read(StateInput in, double[] state) {
        DoublesAccumulator.readFrom(0, state, Double.BYTES, in);
    }

    private static double scatter(double[] sums, int sample) {
        return sums[SQUARES + sample] - sums[SUM + sample] * sums[SUM + sample] / sums[COUNT + sample];
    }

    private double varianceOfMean(double[] sums, int sample) {
        double variance = isPooled ? (scatter(sums, 0) + scatter(sums, 1)) / (sums[COUNT] + sums[COUNT + 1] - 2)
                : scatter(sums, sample) / (sums[COUNT + sample] - 1);
        return variance / sums[COUNT + sample];
    }

    double statistic(double[] sums) {
        double t = (sums[SUM] / sums[COUNT] - sums[SUM + 1] / sums[COUNT + 1])
                / Math.sqrt(varianceOfMean(sums, 0) + varianceOfMean(sums, 1));
        return Double.isFinite(t) ? t : Double.NaN;
    }

    /** The two-sided p-value. */
    double probability(double[] sums) {
        double a = varianceOfMean(sums, 0);
        double b = varianceOfMean(sums, 1);
        double freedom = isPooled ? sums[COUNT] + sums[COUNT + 1] - 2
                : (a + b) * (a + b) / (a * a / (sums[COUNT] - 1) + b * b / (sums[COUNT + 1] - 1));
        double t = statistic(sums);
        return SpecialMath.regularizedBeta(freedom / (freedom + t * t), freedom / 2, 0.5);
    }
}
