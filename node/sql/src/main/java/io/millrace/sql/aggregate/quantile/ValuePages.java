package io.millrace.sql.aggregate.quantile;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.hash.IntHash;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds values by rank among many that lie in several arrays. A sample tells between which two values a rank lies, and one pass copies
 * only what is between those. The pages stay as they are.
 *
 * @param count of the values in all pages
 * @param margin how far from a rank's place in the sample its two bounds are taken
 */
record ValuePages(List<Page> pages, int count, int margin) {
    private static final int SAMPLE = 1 << 14;
    /** For more ranks, one wide pass is quicker than a pass for each. */
    private static final int MAX_SEPARATE_RANKS = 16;

    /** The first {@code count} of {@code values}. */
    record Page(long[] values, int count) {}

    /** With a margin of four standard deviations. */
    ValuePages(List<Page> pages, int count) {
        this(pages, count, 256);
    }

    /** @param ranks ascending */
    long[] valuesAt(int[] ranks) {
        long[] sample = sample();
        long[] found = new long[ranks.length];
        int first = 0;
        while (first < ranks.length) {
            int end = first + 1;
            while (end < ranks.length && (ranks[end] - ranks[first] <= 1 || ranks.length > MAX_SEPARATE_RANKS)) {
                end++;
            }
            int[] some = Arrays.copyOfRange(ranks, first, end);
            int low = placeOf(ranks[first]) - margin;
            int high = placeOf(ranks[end - 1]) + margin;
            Window window = window(low < 0 ? Long.MIN_VALUE : sample[low],
                    high >= SAMPLE ? Long.MAX_VALUE : sample[high]);
            if (!window.has(some)) {
                window = window(Long.MIN_VALUE, Long.MAX_VALUE); // the sample gave wrong bounds
            }
            System.arraycopy(window.valuesAt(some), 0, found, first, some.length);
            first = end;
        }
        return found;
    }

    private int placeOf(int rank) {
        return (int) ((long) rank * SAMPLE / count);
    }

    /** One value of each stretch, sorted. */
    private long[] sample() {
        long[] sample = new long[SAMPLE];
        int page = 0;
        long pageFrom = 0;
        for (int i = 0; i < SAMPLE; i++) {
            long index = ((long) i * count + Math.floorMod(IntHash.mix64(i), count)) / SAMPLE;
            while (index >= pageFrom + pages.get(page).count()) {
                pageFrom += pages.get(page++).count();
            }
            sample[i] = pages.get(page).values()[(int) (index - pageFrom)];
        }
        Arrays.sort(sample);
        return sample;
    }

    private Window window(long low, long high) {
        Window window = new Window(low, high);
        for (Page page : pages) {
            Allowance.checkCurrent();
            window.take(page.values(), page.count());
        }
        return window;
    }

    /** The values from {@code low} to {@code high}. Those equal to a bound may be most of all, so they are only counted. */
    private static final class Window {
        private final long low;
        private final long high;
        private long[] inner = new long[1024];
        private int belowCount;
        private int lowCount;
        private int innerCount;
        private int highCount;

        Window(long low, long high) {
            this.low = low;
            this.high = high;
        }

        @SuppressWarnings("CompareToZero") // The sign bit counts a smaller value without a branch.
        void take(long[] values, int count) {
            int below = 0;
            for (int i = 0; i < count; i++) {
                below += Long.compare(values[i], low) >>> 31;
                if (Long.compareUnsigned(values[i] - low, high - low) <= 0) {
                    keep(values[i]);
                }
            }
            belowCount += below;
        }

        private void keep(long value) {
            if (value == low) {
                lowCount++;
            } else if (value == high) {
                highCount++;
            } else {
                if (innerCount == inner.length) {
                    inner = Arrays.copyOf(inner, Allowance.grownLength(inner.length, 0, Long.BYTES));
                }
                inner[innerCount++] = value;
            }
        }

        boolean has(int[] ranks) {
            return ranks[0] >= belowCount && ranks[ranks.length - 1] < belowCount + lowCount + innerCount + highCount;
        }

        long[] valuesAt(int[] ranks) {
            int[] within = IntStream.of(ranks).map(rank -> rank - belowCount - lowCount).toArray();
            RankSelection.place(inner, innerCount,
                    IntStream.of(within).filter(r -> r >= 0 && r < innerCount).toArray());
            return IntStream.of(within).mapToLong(r -> r < 0 ? low : r < innerCount ? inner[r] : high).toArray();
        }
    }
}
