package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DoubleInput;
import java.util.Arrays;
import java.util.List;

/**
 * Means, and sums of products of the distances from them, merged by the method of Chan, Golub and LeVeque.
 *
 * @param written the places that a state has after the count
 */
record CenteredSums(List<Integer> written) implements DoublesAccumulator.Summary {
    static final int COUNT = 0;
    static final int MEAN_X = 1;
    static final int MEAN_Y = 2;
    static final int XY = 3;
    static final int XX = 4;
    static final int YY = 5;

    static final CenteredSums VARIANCE = new CenteredSums(List.of(MEAN_X, XX));
    static final CenteredSums COVARIANCE = new CenteredSums(List.of(MEAN_X, MEAN_Y, XY));
    static final CenteredSums CORRELATION = new CenteredSums(List.of(MEAN_X, MEAN_Y, XY, XX, YY));

    @Override
    public int length() {
        return YY + 1;
    }

    @Override
    public void ofRow(double x, double y, double[] state) {
        Arrays.fill(state, 0);
        state[COUNT] = 1;
        state[MEAN_X] = x;
        state[MEAN_Y] = y;
    }

    @Override
    public void join(double[] states, int at, double[] piece) {
        if (piece[COUNT] == 0) {
            return;
        }
        double count = states[at + COUNT] + piece[COUNT];
        double weight = states[at + COUNT] * piece[COUNT] / count;
        double dx = piece[MEAN_X] - states[at + MEAN_X];
        double dy = piece[MEAN_Y] - states[at + MEAN_Y];
        states[at + COUNT] = count;
        states[at + MEAN_X] += dx * piece[COUNT] / count;
        states[at + MEAN_Y] += dy * piece[COUNT] / count;
        states[at + XY] += piece[XY] + weight * dx * dy;
        states[at + XX] += piece[XX] + weight * dx * dx;
        states[at + YY] += piece[YY] + weight * dy * dy;
    }

    @Override
    public void write(double[] state, ByteSink out) {
        out.putVarint((long) state[COUNT]);
        for (int place : written) {
            StateBytes.putFloating(out, state[place], Double.BYTES);
        }
    }

    @Override
    public void read(StateInput in, double[] state) {
        state[COUNT] = DoubleInput.unsignedToDouble(in.varint());
        for (int place : written) {
            state[place] = in.floating(Double.BYTES);
        }
    }

    static double variance(double[] state, boolean isOfSample) {
        return perRow(state, XX, isOfSample);
    }

    static double covariance(double[] state, boolean isOfSample) {
        return perRow(state, XY, isOfSample);
    }

    static double correlation(double[] state) {
        return state[COUNT] < 2 ? Double.POSITIVE_INFINITY : state[XY] / Math.sqrt(state[XX] * state[YY]);
    }

    /** ClickHouse gives infinity for too few rows. */
    private static double perRow(double[] state, int place, boolean isOfSample) {
        double count = state[COUNT] - (isOfSample ? 1 : 0);
        return count < 1 ? Double.POSITIVE_INFINITY : state[place] / count;
    }
}
