package io.millrace.sql.group;

import io.millrace.values.allowance.Allowance;

/**
 * Row numbers, sorted stably by some bits of the rows' hashes.
 *
 * @param starts where in {@code rows} each partition starts, and the last one ends
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record HashOrder(int[] rows, int[] starts) {
    /** By the {@code bits} after the highest {@code usedBits}. */
    static HashOrder of(long[] hashes, int usedBits, int bits) {
        int[] starts = new int[(1 << bits) + 1];
        int shift = Long.SIZE - bits;
        for (long hash : hashes) {
            starts[(int) (hash << usedBits >>> shift) + 1]++;
        }
        for (int p = 1; p < starts.length; p++) {
            starts[p] += starts[p - 1];
        }
        int[] next = starts.clone();
        int[] rows = new int[Allowance.arrayLength(hashes.length, Integer.BYTES)];
        for (int row = 0; row < hashes.length; row++) {
            rows[next[(int) (hashes[row] << usedBits >>> shift)]++] = row;
        }
        return new HashOrder(rows, starts);
    }

    /** For each row, where it stands in {@link #rows}. */
    int[] copyPlaces() {
        int[] places = new int[rows.length];
        for (int i = 0; i < rows.length; i++) {
            places[rows[i]] = i;
        }
        return places;
    }

    /** About how many different hashes there are: never more, and seldom an eighth fewer. */
    static int countDifferent(long[] hashes) {
        long[] seen = new long[Math.max(1, Integer.highestOneBit(hashes.length) / 8)];
        int mask = seen.length - 1;
        for (long hash : hashes) {
            seen[(int) (hash >>> 6) & mask] |= 1L << hash;
        }
        int count = 0;
        for (long word : seen) {
            count += Long.bitCount(word);
        }
        return count;
    }
}
