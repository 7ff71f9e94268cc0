package io.millrace.storage.replica;

import io.millrace.coordination.log.BlockHash;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.hash.SipHash;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The rows that an insert gives to one table, before they are written as parts.
 *
 * @param viewPath the materialized views that the rows went through, source first; empty for a direct insert
 * @param viewVersion the version of the last view's definition; 0 for a direct insert
 * @param hash the block hash by which the table recognises a repeated insert; empty if the rows are not deduplicated
 */
public record InsertTarget(TableReplica table, InsertRows rows, String viewPath, int viewVersion,
        Optional<BlockHash> hash) {

    /**
     * Returns a copy without the rows, so that their memory can be freed. It keeps all that the commit needs once the parts are written.
     */
    public InsertTarget withoutRows() {
        int[] none = {};
        return new InsertTarget(table, new InsertRows(rows.block().gather(none, 0), RowPartitions.single(""),
                rows.sortKey().gather(none, 0), rows.sourceRanges(), rows.layout()), viewPath, viewVersion, hash);
    }

    /**
     * Derives a hash for one table partition's share of a block. The hash deduplicates rows that are inserted again after that partition
     * was dropped, while the table still has the hash of the whole block.
     */
    public static BlockHash hashOf(BlockHash whole, String partition) {
        byte[] name = (whole + ":" + partition).getBytes(StandardCharsets.UTF_8);
        long[] own = SipHash.hash128(name, 0, name.length);
        return new BlockHash(own[0], own[1]);
    }

    /** Returns a target with only the rows of one table partition, under a block hash of their own. Empty if that partition has no rows. */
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
