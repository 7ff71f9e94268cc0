package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;

/** The sums of the values to the powers 0, 1, 2 and so on. */
record PowerSums(int length, int widthBytes) implements DoublesAccumulator.Summary {
    @Override
    public void ofRow(double x, double y, double[] state) {
        state[0] = 1;
        for (int i = 1; i < length; i++) {
            state[i] = state[i - 1] * x;
        }
    }

    @Override
    public void write(double[] state, ByteSink out) {
        DoublesAccumulator.writeFrom(0, state, widthBytes, out);
    }

    @Override
    public void read(StateInput in, double[] state) {
        DoublesAccumulator.readFrom(0, state, widthBytes, in);
    }

    /** Skewness if the highest power is 3, kurtosis if it is 4. */
    static double standardMoment(double[] sums, boolean isOfSample) {
        double n = sums[0];
        double mean = sums[1] / n;
        double variance = (sums[2] - sums[1] * sums[1] / n) / (isOfSample ? n - 1 : n);
        double central = sums.length == 4 ? sums[3] - (3 * sums[2] - 2 * sums[1] * mean) * mean
                : sums[4] - (4 * sums[3] - (6 * sums[2] - 3 * sums[1] * mean) * mean) * mean;
        return variance > 0 ? central / n / StrictMath.pow(variance, (sums.length - 1) / 2.0) : Double.NaN;
    }
}
