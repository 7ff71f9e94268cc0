package io.millrace.values.type;

import java.util.function.IntPredicate;

/** Searches in what is sorted. Pure. */
public final class Bisection {
    private Bisection() {}

    /** The first number from which on the condition holds, or the end. The nearer that is to the beginning, the quicker. */
    public static int first(int from, int endExclusive, IntPredicate holds) {
        int low = from;
        int high = from;
        for (long step = 1; high < endExclusive && !holds.test(high); step *= 2) {
            low = high + 1;
            high = (int) Math.min(endExclusive, high + step);
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (holds.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
