package io.millrace.sql.group;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.bulk.KeyHashes;
import io.millrace.values.allowance.Allowance;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the partial step makes of one range. Immutable.
 *
 * @param starts where the rows of each partition start, and the last ones end; null for a small piece, which is not sorted
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Partial(GroupPiece piece, int @Nullable [] starts) {
    /** Sorts a piece into partitions by the {@code bits} after the highest {@code usedBits} of its hashes. */
    static Partial scattered(GroupPiece piece, GroupBy groupBy, int usedBits, int bits) {
        Buckets order = Buckets.byBits(hashesOf(piece, groupBy), usedBits, bits);
        return new Partial(piece.gather(order.rows(), piece.rowCount()), order.starts());
    }

    static long[] hashesOf(GroupPiece piece, GroupBy groupBy) {
        long[] kept = piece.hashes();
        return kept != null ? kept : KeyHashes.of(groupBy.keyTypes(), piece.keys(), piece.rowCount());
    }

    /** Of all rows in turn. */
    static long[] hashesOf(List<GroupPiece.Rows> parts, GroupBy groupBy) {
        long[] all = new long[Allowance.arrayLength(parts.stream().mapToLong(GroupPiece::rowCount).sum(), Long.BYTES)];
        int at = 0;
        for (GroupPiece part : parts) {
            System.arraycopy(hashesOf(part, groupBy), 0, all, at, part.rowCount());
            at += part.rowCount();
        }
        return all;
    }

    int rowCount(int partition) {
        return Objects.requireNonNull(starts)[partition + 1] - starts[partition];
    }

    GroupPiece slice(int partition) {
        return piece.slice(Objects.requireNonNull(starts)[partition], starts[partition + 1]);
    }

    long sizeBytes() {
        return piece.sizeBytes() + (starts == null ? 0 : (long) Integer.BYTES * starts.length);
    }
}
