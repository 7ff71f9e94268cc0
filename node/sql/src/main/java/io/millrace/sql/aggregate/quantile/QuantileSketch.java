package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.text.ByteSink;

/** A summary of one group's values whose size is bounded. Owned by one thread. */
interface QuantileSketch {
    /**
     * Takes a value, which is not NaN.
     *
     * @param second the function's second argument, a determinator or a weight; 0 if it has none
     */
    void add(double value, long second);

    /** Merges a sketch of the same class. */
    void merge(QuantileSketch other);

    void write(ByteSink out);

    /** Reads a state and merges it. */
    void read(StateInput in);

    /** NaN if there are no values. */
    double at(double level);

    long sizeBytes();
}
