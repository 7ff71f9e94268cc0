package io.millrace.sql.join;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Numbers of rows, sorted by bucket and within one by row. Immutable. */
final class Buckets {
    private final int[] rows;
    private final int[] starts;

    /** @param bucketOfRow negative for a row that is in none */
    Buckets(int[] bucketOfRow, int bucketCount) {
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
    static int[] ofHashes(long[] hashes, int bucketCount) {
        int[] buckets = new int[Allowance.arrayLength(hashes.length, 4)];
        for (int row = 0; row < hashes.length; row++) {
            buckets[row] = (int) (((hashes[row] >>> 32) * bucketCount) >>> 32);
        }
        return buckets;
    }

    /** Of all buckets; not a copy. */
    int[] rows() {
        return rows;
    }

    /** The place of the bucket's first row in {@link #rows}. */
    int start(int bucket) {
        return starts[bucket];
    }

    int size(int bucket) {
        return starts[bucket + 1] - starts[bucket];
    }

    int maxSize() {
        int most = 0;
        for (int bucket = 1; bucket < starts.length; bucket++) {
            most = Math.max(most, starts[bucket] - starts[bucket - 1]);
        }
        return most;
    }

    int[] copyRows(int bucket) {
        return Arrays.copyOfRange(rows, starts[bucket], starts[bucket + 1]);
    }

    long sizeBytes() {
        return 4L * (rows.length + starts.length);
    }
}
