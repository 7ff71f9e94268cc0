package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DoubleInput;

/** The sums for the line with the least squared errors. */
record RegressionSums() implements DoublesAccumulator.Summary {
    private static final int COUNT = 0;
    private static final int X = 1;
    private static final int Y = 2;
    private static final int XX = 3;
    private static final int XY = 4;

    @Override
    public int length() {
        return XY + 1;
    }

    @Override
    public void ofRow(double x, double y, double[] state) {
        state[COUNT] = 1;
        state[X] = x;
        state[Y] = y;
        state[XX] = x * x;
        state[XY] = x * y;
    }

    @Override
    public void write(double[] state, ByteSink out) {
        out.putLittleEndian((long) state[COUNT], Long.BYTES);
        DoublesAccumulator.writeFrom(X, state, Double.BYTES, out);
    }

    @Override
    public void read(StateInput in, double[] state) {
        state[COUNT] = DoubleInput.unsignedToDouble(in.signed(Long.BYTES));
        DoublesAccumulator.readFrom(X, state, Double.BYTES, in);
    }

    static double slope(double[] sums) {
        double spread = sums[XX] * sums[COUNT] - sums[X] * sums[X];
        return spread == 0 ? Double.NaN : (sums[XY] * sums[COUNT] - sums[X] * sums[Y]) / spread;
    }

    static double intercept(double[] sums) {
        return (sums[Y] - slope(sums) * sums[X]) / sums[COUNT];
    }
}
