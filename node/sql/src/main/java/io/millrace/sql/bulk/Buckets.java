package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Numbers of rows, sorted by bucket and within one by row. Immutable. */
public final class Buckets {
    private final int[] rows;
    private final int[] starts;

    /** @param bucketOfRow negative for a row that is in none */
    public Buckets(int[] bucketOfRow, int bucketCount) {
        Allowance.ask(4L * bucketOfRow.length + 4L * bucketCount);
        starts = new int[bucketCount + 1];
        for (int bucket : bucketOfRow) {
            if (bucket >= 0) {
                starts[bucket]++;
            }
        }
        for (int bucket = 1; bucket <= bucketCount; bucket++) {
            starts[bucket] += starts[bucket - 1];
        }
        rows = new int[starts[bucketCount]];
        for (int row = bucketOfRow.length - 1; row >= 0; row--) {
            if (bucketOfRow[row] >= 0) {
                rows[--starts[bucketOfRow[row]]] = row;
            }
        }
    }

    /** By the high bits, so that a table may use the low ones. */
    public static int[] ofHashes(long[] hashes, int bucketCount) {
        int[] buckets = new int[Allowance.arrayLength(hashes.length, 4)];
        for (int row = 0; row < hashes.length; row++) {
            buckets[row] = (int) (((hashes[row] >>> 32) * bucketCount) >>> 32);
        }
        return buckets;
    }

    /** By the {@code bits} after the highest {@code usedBits} of each hash. */
    public static Buckets byBits(long[] hashes, int usedBits, int bits) {
        int[] buckets = new int[Allowance.arrayLength(hashes.length, 4)];
        for (int row = 0; row < hashes.length; row++) {
            buckets[row] = (int) (hashes[row] << usedBits >>> (Long.SIZE - bits));
        }
        return new Buckets(buckets, 1 << bits);
    }

    /** Where in {@link #rows} each bucket starts, and the last one ends; not a copy. */
    public int[] starts() {
        return starts;
    }

    /** For each row, where it stands in {@link #rows}. Only if every row is in a bucket. */
    public int[] copyPlaces() {
        int[] places = new int[rows.length];
        for (int i = 0; i < rows.length; i++) {
            places[rows[i]] = i;
        }
        return places;
    }

    /** Of all buckets; not a copy. */
    public int[] rows() {
        return rows;
    }

    /** The place of the bucket's first row in {@link #rows}. */
    public int start(int bucket) {
        return starts[bucket];
    }

    public int size(int bucket) {
        return starts[bucket + 1] - starts[bucket];
    }

    public int maxSize() {
        int most = 0;
        for (int bucket = 1; bucket < starts.length; bucket++) {
            most = Math.max(most, starts[bucket] - starts[bucket - 1]);
        }
        return most;
    }

    public int[] copyRows(int bucket) {
        return Arrays.copyOfRange(rows, starts[bucket], starts[bucket + 1]);
    }

    public long sizeBytes() {
        return 4L * (rows.length + starts.length);
    }
}
