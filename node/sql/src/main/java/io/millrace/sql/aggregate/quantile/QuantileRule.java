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

    /** For a rule that interpolates. There is at least one value. */
    double interpolate(IntToDoubleFunction sorted, int count, double level) {
        double place = level * (this == EXCLUSIVE ? count + 1 : count - 1);
        double share = place - (int) place;
        int left = (int) place - (this == EXCLUSIVE ? 1 : 0);
        if (left < 0 || left >= count - 1) {
            return sorted.applyAsDouble(left < 0 ? 0 : count - 1);
        }
        double low = sorted.applyAsDouble(left);
        double high = sorted.applyAsDouble(left + 1);
        return this == EXCLUSIVE ? low + share * (high - low) : low * (1 - share) + high * share;
    }
}
