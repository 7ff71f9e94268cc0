package io.millrace.sql.aggregate.quantile;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.hash.IntHash;
import java.util.Arrays;

/** Finds values by their rank without sorting all. Pivots come from a sample, as in Floyd and Rivest's algorithm. */
final class RankSelection {
    private static final int SORTED_BELOW = 48;
    private static final int MAX_SAMPLE = 1024;
    /** After so many splits the pivots were unlucky, and the rest is sorted. */
    private static final int MAX_DEPTH = 48;

    private final long[] values;
    private final int[] ranks;

    private RankSelection(long[] values, int[] ranks) {
        this.values = values;
        this.ranks = ranks;
    }

    /** Reorders {@code values[0, count)} so that each rank holds what a sort would put there. */
    static void place(long[] values, int count, int[] ranks) {
        int[] ascending = ranks.clone();
        Arrays.sort(ascending);
        new RankSelection(values, ascending).place(0, count, 0, ranks.length, 0);
    }

    /** {@code ranks[first, last)} are those within {@code [from, end)}. */
    private void place(int from, int end, int first, int last, int depth) {
        if (first == last) {
            return;
        }
        if (end - from < SORTED_BELOW || depth == MAX_DEPTH) {
            Arrays.sort(values, from, end);
            return;
        }
        long pivot = pivotNear(ranks[(first + last) >>> 1], from, end);
        int lessEnd = moveToFront(from, end, pivot);
        // A pivot that is the least value splits nothing off, so the values equal to it are split off instead.
        int restFrom = lessEnd > from ? lessEnd : pivot == Long.MAX_VALUE ? end : moveToFront(from, end, pivot + 1);
        place(from, lessEnd, first, firstRankFrom(lessEnd, first, last), depth + 1);
        place(restFrom, end, firstRankFrom(restFrom, first, last), last, depth + 1);
    }

    private int firstRankFrom(int bound, int first, int last) {
        int at = first;
        while (at < last && ranks[at] < bound) {
            at++;
        }
        return at;
    }

    /** A value a little closer to the middle than the rank, so that the rank is likely on the smaller side. */
    private long pivotNear(int rank, int from, int end) {
        int length = end - from;
        long[] sample = new long[Math.min(MAX_SAMPLE, (int) Math.sqrt(length))];
        if (sample.length == MAX_SAMPLE) {
            Allowance.checkCurrent();
        }
        for (int i = 0; i < sample.length; i++) {
            sample[i] = values[from + (int) ((IntHash.mix64((long) length << 32 | i) >>> 32) * length >>> 32)];
        }
        Arrays.sort(sample);
        int place = (int) ((long) (rank - from) * sample.length / length);
        int margin = (int) Math.sqrt(sample.length) / 2;
        return sample[place < sample.length / 2 ? place + margin : place - margin];
    }

    /** Moves the values below {@code bound} to the front, with no branch to mispredict, and returns where they end. */
    @SuppressWarnings("CompareToZero") // The sign bit counts a smaller value without a branch.
    private int moveToFront(int from, int end, long bound) {
        int front = from;
        for (int i = from; i < end; i++) {
            long value = values[i];
            values[i] = values[front];
            values[front] = value;
            front += Long.compare(value, bound) >>> 31;
        }
        return front;
    }
}
