package io.millrace.storage.replica;

import io.millrace.coordination.log.BlockHash;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.hash.SipHash;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Rows for one table of an insert.
 *
 * @param viewPath the materialized views that the rows went through, source first; empty for a direct insert
 * @param viewVersion of the last view's definition; 0 for a direct insert
 * @param hash what deduplicates the rows in this table; empty for none
 */
public record InsertTarget(TableReplica table, InsertRows rows, String viewPath, int viewVersion,
        Optional<BlockHash> hash) {

    /** All that a commit needs once the parts are written. */
    public InsertTarget withoutRows() {
        int[] none = {};
        return new InsertTarget(table, new InsertRows(rows.block().gather(none, 0), RowPartitions.single(""),
                rows.sortKey().gather(none, 0), rows.sourceRanges(), rows.layout()), viewPath, viewVersion, hash);
    }

    /** What deduplicates the rows of one table partition that are inserted again after they were dropped. */
    public static BlockHash hashOf(BlockHash whole, String partition) {
        byte[] name = (whole + ":" + partition).getBytes(StandardCharsets.UTF_8);
        long[] own = SipHash.hash128(name, 0, name.length);
        return new BlockHash(own[0], own[1]);
    }

    /** The rows of one table partition, with a hash of their own; empty if there are none. */
    Optional<InsertTarget> only(String partition) {
        int at = rows.partitions().ids().indexOf(partition);
        if (at < 0) {
            return Optional.empty();
        }
        int[] picked = rows.partitions().rowsOf(at);
        InsertRows some = picked == null ? rows
                : new InsertRows(rows.block().gather(picked, picked.length), RowPartitions.single(partition),
                        rows.sortKey().gather(picked, picked.length), rows.sourceRanges(), rows.layout());
        return Optional.of(new InsertTarget(table, some, viewPath, viewVersion,
                Optional.of(hashOf(hash.orElseThrow(), partition))));
    }
}
