package io.millrace.values.sort;

import java.util.Arrays;

/** Least significant digit first, but wide values by their top digits first; stable. Owned by one thread. */
final class RadixSort {
    private static final int SMALL = 512;
    private static final int MAX_DIGIT_BITS = 11;
    private static final int MAX_PASSES = 3;
    /** With so many bits more than the count has, few random values tie. */
    private static final int SPARE_BITS = 5;

    private long[] other = new long[0];

    /**
     * Sorts {@code values[0, count)}, which are not negative, by their bits {@code [lowBit, lowBit + bits)}. The bits below
     * must already be in order. Returns the array that holds the result: this one or an inner one, valid until the next call.
     */
    long[] sort(long[] values, int count, int lowBit, int bits) {
        if (count <= SMALL) {
            // The low bits differ and are in order, so a sort of whole values is stable.
            Arrays.sort(values, 0, count);
            return values;
        }
        if (other.length < count) {
            other = new long[count];
        }
        int passes = (bits + MAX_DIGIT_BITS - 1) / MAX_DIGIT_BITS;
        if (passes > MAX_PASSES) {
            sortFromTop(values, 0, count, lowBit);
            return values;
        }
        int digitBits = (bits + passes - 1) / passes;
        int buckets = 1 << digitBits;
        int mask = buckets - 1;
        int[][] starts = new int[passes][buckets];
        for (int pass = 0; pass < passes; pass++) {
            int shift = lowBit + pass * digitBits;
            count(values, 0, count, shift, mask, starts[pass]);
        }
        long[] from = values;
        long[] to = other;
        for (int pass = 0; pass < passes; pass++) {
            int shift = lowBit + pass * digitBits;
            int[] start = starts[pass];
            if (start[(int) (from[0] >>> shift) & mask] == count) {
                continue;
            }
            toStarts(start, 0);
            distribute(from, 0, count, shift, mask, start, to);
            long[] swap = from;
            from = to;
            to = swap;
        }
        return from;
    }

    /** Two passes over the highest bits that differ. Only values that tie in these go on. */
    private void sortFromTop(long[] values, int from, int to, int lowBit) {
        if (to - from <= SMALL) {
            Arrays.sort(values, from, to);
            return;
        }
        if (isInOrder(values, from, to)) {
            return;
        }
        int highBit = Long.SIZE - Long.numberOfLeadingZeros(differingBits(values, from, to));
        int wanted = Integer.SIZE - Integer.numberOfLeadingZeros(to - from) + SPARE_BITS;
        int shift = Math.max(lowBit, highBit - Math.min(wanted, 2 * MAX_DIGIT_BITS));
        int middle = (shift + highBit) / 2;
        pass(values, from, to, shift, middle - shift, other);
        pass(other, from, to, middle, highBit - middle, values);
        for (int start = shift == lowBit ? to : nextTie(values, from, to, shift); start < to;) {
            int end = endOfTie(values, start, to, shift);
            sortFromTop(values, start, end, lowBit);
            start = nextTie(values, end, to, shift);
        }
    }

    private static boolean isInOrder(long[] values, int from, int to) {
        for (int i = from + 1; i < to; i++) {
            if (values[i] < values[i - 1]) {
                return false;
            }
        }
        return true;
    }

    private static long differingBits(long[] values, int from, int to) {
        long first = values[from];
        long bits = 0;
        for (int i = from; i < to; i++) {
            bits |= values[i] ^ first;
        }
        return bits;
    }

    /** The first place whose value equals the next without the bits below {@code shift}; {@code to} if there is none. */
    static int nextTie(long[] values, int from, int to, int shift) {
        for (int i = from + 1; i < to; i++) {
            if ((values[i] ^ values[i - 1]) >>> shift == 0) {
                return i - 1;
            }
        }
        return to;
    }

    static int endOfTie(long[] values, int from, int to, int shift) {
        int end = from + 1;
        while (end < to && (values[end] ^ values[from]) >>> shift == 0) {
            end++;
        }
        return end;
    }

    private static void pass(long[] values, int from, int to, int shift, int bits, long[] out) {
        int[] starts = new int[1 << bits];
        count(values, from, to, shift, starts.length - 1, starts);
        toStarts(starts, from);
        distribute(values, from, to, shift, starts.length - 1, starts, out);
    }

    private static void toStarts(int[] histogram, int first) {
        int sum = first;
        for (int i = 0; i < histogram.length; i++) {
            int n = histogram[i];
            histogram[i] = sum;
            sum += n;
        }
    }

    private static void count(long[] values, int from, int to, int shift, int mask, int[] histogram) {
        for (int i = from; i < to; i++) {
            histogram[(int) (values[i] >>> shift) & mask]++;
        }
    }

    private static void distribute(long[] values, int from, int to, int shift, int mask, int[] start, long[] out) {
        for (int i = from; i < to; i++) {
            long value = values[i];
            out[start[(int) (value >>> shift) & mask]++] = value;
        }
    }
}
