package io.millrace.sql.table;

import io.millrace.sql.syntax.QualifiedName;
import java.util.UUID;

/** The tables of other nodes, for table functions. Thread-safe. */
public interface ClusterTables {
    /** Whether this node has all rows that the call means. */
    boolean isLocal(ClusterCall call);

    boolean isOneShard();

    /** The {@linkplain TableSource#snapshotCheck check} of a query that reads one shard as the whole cluster. */
    void requireUnmoved(UUID table);

    /** Refuses a lookup in an empty Set or Join table that was filled only in other shards. */
    void requireFilled(QualifiedName table);

    /**
     * A table with a {@link TableSpread}.
     *
     * @param definition what the call's source has on this node
     * @throws io.millrace.values.error.UserException for an address that is no node of the cluster
     */
    TableSource open(ClusterCall call, TableDefinition definition, boolean supportsFinal);
}
