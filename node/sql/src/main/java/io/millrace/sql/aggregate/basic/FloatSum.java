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
        int whole = rowCount / LANES * LANES;
        double sum = 0;
        // Four at a time, which stay in registers.
        for (int lane = 0; lane < LANES; lane += 4) {
            double first = 0;
            double second = 0;
            double third = 0;
            double fourth = 0;
            for (int i = lane; i < whole; i += LANES) {
                first += in.at(i);
                second += in.at(i + 1);
                third += in.at(i + 2);
                fourth += in.at(i + 3);
            }
            sum = sum + first + second + third + fourth;
        }
        double rest = 0;
        for (int i = whole; i < rowCount; i++) {
            rest += in.at(i);
        }
        return sum + rest;
    }
}
