package io.millrace.database.cut;

import io.millrace.coordination.log.MutationList;
import io.millrace.storage.cut.CutPart;
import java.util.List;
import java.util.UUID;

/**
 * The rows of one table in one shard. A Log, Set, Join or EmbeddedRocksDB table has those of its backing table.
 *
 * @param table     the UUID in the catalog; for an outbox, that of its table
 * @param shard     {@link #ALL_SHARDS} if the table is one log for all shards
 * @param parts     by table partition, then by block number
 * @param mutations {@link MutationList#pendingFor} tells what a part lacks
 */
public record CutTable(UUID table, String shard, List<CutPart> parts, MutationList mutations) {
    public static final String ALL_SHARDS = "";

    public CutTable {
        parts = List.copyOf(parts);
    }
}
