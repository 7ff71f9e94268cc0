package io.millrace.sql.aggregate.quantile;

import java.util.function.IntToDoubleFunction;

/** Which value a level means among sorted ones. */
enum QuantileRule {
    INTERPOLATED,
    /** Between the neighbours that divide the rest as the level says, as Excel's PERCENTILE.EXC. */
    EXCLUSIVE,
    EXACT,
    /** The median of an even count is the smaller of the two in the middle. */
    EXACT_LOW;

    boolean interpolates() {
        return this == INTERPOLATED || this == EXCLUSIVE;
    }

    /** For a rule that does not interpolate. There is at least one value. */
    int index(int count, double level) {
        return this == EXACT_LOW && level == 0.5 ? (count - 1) / 2 : Math.min(count - 1, (int) (level * count));
    }

    /** The ranks that these levels look at, some perhaps twice. */
    int[] ranks(int count, double[] levels) {
        int[] ranks = new int[count == 0 ? 0 : 2 * levels.length];
        for (int i = 0; i < ranks.length; i++) {
            double level = levels[i / 2];
            ranks[i] = interpolates() ? Math.clamp(left(count, level) + (long) (i % 2), 0, count - 1)
                    : index(count, level);
        }
        return ranks;
    }

    private double place(int count, double level) {
        return level * (this == EXCLUSIVE ? count + 1 : count - 1);
    }

    private int left(int count, double level) {
        return (int) place(count, level) - (this == EXCLUSIVE ? 1 : 0);
    }

    /** For a rule that interpolates. There is at least one value. */
    double interpolate(IntToDoubleFunction sorted, int count, double level) {
        double place = place(count, level);
        double share = place - (int) place;
        int left = left(count, level);
        if (left < 0 || left >= count - 1) {
            return sorted.applyAsDouble(left < 0 ? 0 : count - 1);
        }
        double low = sorted.applyAsDouble(left);
        double high = sorted.applyAsDouble(left + 1);
        return this == EXCLUSIVE ? low + share * (high - low) : low * (1 - share) + high * share;
    }
}
