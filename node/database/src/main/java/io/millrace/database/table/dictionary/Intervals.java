package io.millrace.database.table.dictionary;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the preferred one of the intervals that hold a point. Intervals may overlap in any way: they are cut into pieces that do not, so
 * a search takes log(n) steps. Immutable.
 */
final class Intervals {
    /** Ordered by {@code high} and then by {@code low}, both with a sign. */
    record Point(long high, long low) implements Comparable<Point> {
        private static final Point LAST = new Point(Long.MAX_VALUE, Long.MAX_VALUE);

        @Override
        public int compareTo(Point other) {
            return high == other.high ? Long.compare(low, other.low) : Long.compare(high, other.high);
        }

        private Point next() {
            return new Point(low == Long.MAX_VALUE ? high + 1 : high, low + 1);
        }
    }

    /** Holds both its ends; nothing, if they are in the wrong order. */
    record Interval(Point first, Point last, int row) {}

    private final int noRow;
    /** Where each piece starts, in rising order. It reaches to the next. */
    private final long[] highs;
    private final long[] lows;
    private final int[] rows;

    /**
     * @param preference the least one wins
     * @param noRow      the answer for a point outside all intervals
     */
    Intervals(List<Interval> all, Comparator<Interval> preference, int noRow) {
        this.noRow = noRow;
        Deque<Interval> ahead = all.stream()
                .sorted(Comparator.comparing(Interval::first))
                .collect(Collectors.toCollection(ArrayDeque::new));
        PriorityQueue<Interval> begun = new PriorityQueue<>(preference);
        LongStream.Builder startHighs = LongStream.builder();
        LongStream.Builder startLows = LongStream.builder();
        IntStream.Builder winners = IntStream.builder();
        for (Point at = nextChange(ahead, begun); at != null; at = nextChange(ahead, begun)) {
            while (!ahead.isEmpty() && ahead.getFirst().first().equals(at)) {
                begun.add(ahead.removeFirst());
            }
            while (!begun.isEmpty() && begun.element().last().compareTo(at) < 0) {
                begun.remove();
            }
            startHighs.add(at.high());
            startLows.add(at.low());
            winners.add(begun.isEmpty() ? noRow : begun.element().row());
        }
        this.highs = startHighs.build().toArray();
        this.lows = startLows.build().toArray();
        this.rows = winners.build().toArray();
    }

    /** Where the next interval begins, or the winner is over. Null if neither happens. */
    private static @Nullable Point nextChange(Deque<Interval> ahead, PriorityQueue<Interval> begun) {
        Point start = ahead.isEmpty() ? null : ahead.getFirst().first();
        Point end = begun.isEmpty() ? Point.LAST : begun.element().last();
        return end.equals(Point.LAST) || (start != null && start.compareTo(end) <= 0) ? start : end.next();
    }

    int rowAt(long high, long low) {
        int from = 0;
        int endExclusive = rows.length;
        while (from < endExclusive) {
            int middle = (from + endExclusive) >>> 1;
            if (highs[middle] < high || (highs[middle] == high && lows[middle] <= low)) {
                from = middle + 1;
            } else {
                endExclusive = middle;
            }
        }
        return from == 0 ? noRow : rows[from - 1];
    }
}
