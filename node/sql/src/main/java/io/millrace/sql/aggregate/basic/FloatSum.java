package io.millrace.sql.aggregate.basic;

import io.millrace.values.type.DoubleInput;

/**
 * The sum of a block's floating-point numbers as ClickHouse adds them when there is one group: in sixteen interleaved sums, which
 * are then added. The last digits depend on the order of additions, and people compare them. Stateless.
 */
final class FloatSum {
    private static final int LANES = 16;

    private FloatSum() {}

    static double of(DoubleInput in, int rowCount) {
        double[] lanes = new double[LANES];
        int whole = rowCount / LANES * LANES;
        for (int i = 0; i < whole; i += LANES) {
            for (int lane = 0; lane < LANES; lane++) {
                lanes[lane] += in.at(i + lane);
            }
        }
        double sum = 0;
        for (double lane : lanes) {
            sum += lane;
        }
        double rest = 0;
        for (int i = whole; i < rowCount; i++) {
            rest += in.at(i);
        }
        return sum + rest;
    }
}
