package io.millrace.sql.aggregate;

import io.millrace.values.hash.IntHash;

/** Which value a level means among sorted ones. */
enum QuantileRule {
    INTERPOLATED {
        @Override
        double at(double[] sorted, int count, double level) {
            double place = level * (count - 1);
            int left = (int) place;
            int right = Math.min(left + 1, count - 1);
            double share = place - left;
            return sorted[left] * (1 - share) + sorted[right] * share;
        }
    },
    /** Between the neighbours that divide the rest as the level says, as Excel's PERCENTILE.EXC. */
    EXCLUSIVE {
        @Override
        double at(double[] sorted, int count, double level) {
            double place = level * (count + 1);
            int left = (int) place;
            return left < 1 ? sorted[0]
                    : left >= count ? sorted[count - 1]
                            : sorted[left - 1] + (place - left) * (sorted[left] - sorted[left - 1]);
        }
    },
    EXACT {
        @Override
        double at(double[] sorted, int count, double level) {
            return sorted[level < 1 ? (int) (level * count) : count - 1];
        }
    },
    /** The median of an even count is the smaller of the two in the middle. */
    EXACT_LOW {
        @Override
        double at(double[] sorted, int count, double level) {
            return level == 0.5 ? sorted[(count - 1) / 2] : EXACT.at(sorted, count, level);
        }
    },
    /**
     * For times of loading pages in milliseconds: whole numbers up to 30,000. Above 5672 values ClickHouse only counts them, from
     * 1024 on in steps of 16 that it shows by a value near them, and so does this.
     */
    TIMING {
        @Override
        boolean takes(double value) {
            return value >= 0;
        }

        @Override
        double at(double[] sorted, int count, double level) {
            if (count <= MOST_KEPT) {
                return Math.min(COUNTED_END, Math.floor(EXACT.at(sorted, count, level)));
            }
            long value = (long) sorted[Math.max(1, (int) Math.ceil(count * level)) - 1];
            if (value < STEPS_START) {
                return value;
            }
            long step = (value - STEPS_START) / STEP;
            return value >= COUNTED_END ? COUNTED_END
                    : step * STEP + STEPS_START + IntHash.hash32(step, 0) % STEP - STEP / 2;
        }
    };

    private static final int MOST_KEPT = 5672;
    private static final long STEPS_START = 1024;
    private static final long STEP = 16;
    private static final long COUNTED_END = 30_000;

    /** @param count how many of the sorted values there are; at least one */
    abstract double at(double[] sorted, int count, double level);

    /** Whether a value counts at all. */
    boolean takes(double value) {
        return !Double.isNaN(value);
    }
}
