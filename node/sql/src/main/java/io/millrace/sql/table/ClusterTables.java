package io.millrace.sql.table;

import io.millrace.sql.syntax.QualifiedName;
import java.util.UUID;

/** The tables of other nodes, for table functions. Thread-safe. */
public interface ClusterTables {
    /** Where the rows of a call are. */
    enum Locality {
        /** Other nodes have some of them. */
        SPREAD,
        /** This node has all of them. */
        LOCAL,
        /** This node has all of them only as long as the cluster has one shard. */
        ONLY_SHARD
    }

    /** Ask once for each call, because a shard may join between two questions. */
    Locality localityOf(ClusterCall call);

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
