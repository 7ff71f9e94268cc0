package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;

/** The points with the least and the greatest x. */
record OuterPoints() implements DoublesAccumulator.Summary {
    private static final int SEEN = 0;
    // Each is the place of an x, and its y follows.
    private static final int LEFT = 1;
    private static final int RIGHT = 3;

    @Override
    public int length() {
        return RIGHT + 2;
    }

    @Override
    public void ofRow(double x, double y, double[] state) {
        state[SEEN] = 1;
        state[LEFT] = x;
        state[LEFT + 1] = y;
        System.arraycopy(state, LEFT, state, RIGHT, 2);
    }

    @Override
    public void join(double[] states, int at, double[] piece) {
        if (piece[SEEN] == 0) {
            return;
        }
        if (states[at + SEEN] == 0 || piece[LEFT] < states[at + LEFT]) {
            System.arraycopy(piece, LEFT, states, at + LEFT, 2);
        }
        if (states[at + SEEN] == 0 || piece[RIGHT] > states[at + RIGHT]) {
            System.arraycopy(piece, RIGHT, states, at + RIGHT, 2);
        }
        states[at + SEEN] = 1;
    }

    @Override
    public void write(double[] state, ByteSink out) {
        out.put(state[SEEN] == 0 ? 1 : 0);
        if (state[SEEN] != 0) {
            DoublesAccumulator.writeFrom(LEFT, state, Double.BYTES, out);
        }
    }

    @Override
    public void read(StateInput in, double[] state) {
        if (!in.flag()) {
            state[SEEN] = 1;
            DoublesAccumulator.readFrom(LEFT, state, Double.BYTES, in);
        }
    }

    static double slope(double[] state) {
        return (state[RIGHT + 1] - state[LEFT + 1]) / (state[RIGHT] - state[LEFT]);
    }
}
