package io.millrace.catalog.definition;

import java.util.Set;

/** What a table is, and so what reads and writes of it mean. */
public enum TableKind {
    /** Parts in the store, replicated through the table's log. */
    MERGE_TREE(Feature.PARTS, Feature.REPLICA, Feature.SETTINGS, Feature.ADD_COLUMN),
    /** Rows in this node's memory. */
    MEMORY(Feature.ADD_COLUMN),
    /** Rows in a file on this node. */
    FILE(Feature.SETTINGS),
    /** Keeps nothing; views of it get every block. */
    NULL(Feature.ADD_COLUMN),
    /** A Kafka topic: read by consumers, written by a producer. */
    KAFKA(Feature.STREAM, Feature.OUTBOX, Feature.SETTINGS, Feature.ADD_COLUMN),
    /** An Iceberg table in a lake, to which rows are appended. */
    ICEBERG(Feature.OUTBOX, Feature.SETTINGS, Feature.ADD_COLUMN),
    /** Rows in the order of insertion. */
    LOG(Feature.REPLICA, Feature.SETTINGS),
    /** Distinct rows, for IN. */
    SET(Feature.REPLICA, Feature.SETTINGS),
    /** The right side of a JOIN, and of joinGet. */
    JOIN(Feature.REPLICA, Feature.SETTINGS),
    /** The last row of each key, in parts. */
    KEY_VALUE(Feature.REPLICA, Feature.PRIMARY_KEY, Feature.SETTINGS),
    /** The last row of each key, in ZooKeeper. */
    KEEPER_MAP(Feature.PRIMARY_KEY, Feature.SETTINGS),
    /** The last row of each key, in a Redis server. */
    REDIS(Feature.PRIMARY_KEY),
    /** Reads and writes another table. */
    BUFFER(Feature.ADD_COLUMN),
    /** Reads and writes another table, on all shards. */
    DISTRIBUTED(Feature.ADD_COLUMN, Feature.SETTINGS),
    /** Reads all tables whose names match. */
    MERGE(Feature.ADD_COLUMN),
    /** A copy of other rows in this node's memory, for dictGet. */
    DICTIONARY(Feature.PRIMARY_KEY),
    /** A stored query. */
    VIEW,
    /** A stored query that runs over every block inserted into its source, into a target. */
    MATERIALIZED_VIEW,
    /** Stored by a version that knew more than this one. It can be dropped, and is kept as it is until then. */
    UNREADABLE;

    /** The kinds that take an INSERT while ZooKeeper is away. */
    public static final Set<TableKind> WITHOUT_ZOOKEEPER = Set.of(MEMORY, FILE, KAFKA, REDIS);

    /** What code outside an engine asks about, so that it need not list kinds. */
    public enum Feature {
        /** Has sorting and partition keys, and keeps parts in a replica. */
        PARTS,
        /** Has a replica on each node. Without {@link #PARTS}, that is the replica of its {@link BackingTable}. */
        REPLICA,
        /** Has one row for each PRIMARY KEY, and no other keys. */
        PRIMARY_KEY,
        /** Its views see the rows that are consumed, not those that are inserted. Its columns have no defaults. */
        STREAM,
        /** Its rows leave the cluster through a hidden replicated table, which each shard creates with its first rows. */
        OUTBOX,
        /** Takes a SETTINGS clause. */
        SETTINGS,
        /** Supports ADD COLUMN. All but {@link TableKind#ICEBERG} also support DROP, RENAME and MODIFY COLUMN. */
        ADD_COLUMN
    }

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Feature> features;

    TableKind(Feature... features) {
        this.features = Set.of(features);
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    public boolean isView() {
        return this == VIEW || this == MATERIALIZED_VIEW;
    }
}
