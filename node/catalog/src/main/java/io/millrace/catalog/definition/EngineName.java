package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What may follow {@code ENGINE =}. */
public enum EngineName {
    MERGE_TREE("MergeTree", TableKind.MERGE_TREE),
    REPLICATED_MERGE_TREE("ReplicatedMergeTree", TableKind.MERGE_TREE),
    SHARED_MERGE_TREE("SharedMergeTree", TableKind.MERGE_TREE),
    REPLACING("ReplacingMergeTree", MergeVariant.REPLACING),
    REPLICATED_REPLACING("ReplicatedReplacingMergeTree", MergeVariant.REPLACING),
    SHARED_REPLACING("SharedReplacingMergeTree", MergeVariant.REPLACING),
    SUMMING("SummingMergeTree", MergeVariant.SUMMING),
    REPLICATED_SUMMING("ReplicatedSummingMergeTree", MergeVariant.SUMMING),
    SHARED_SUMMING("SharedSummingMergeTree", MergeVariant.SUMMING),
    AGGREGATING("AggregatingMergeTree", MergeVariant.AGGREGATING),
    REPLICATED_AGGREGATING("ReplicatedAggregatingMergeTree", MergeVariant.AGGREGATING),
    SHARED_AGGREGATING("SharedAggregatingMergeTree", MergeVariant.AGGREGATING),
    COLLAPSING("CollapsingMergeTree", MergeVariant.COLLAPSING),
    REPLICATED_COLLAPSING("ReplicatedCollapsingMergeTree", MergeVariant.COLLAPSING),
    SHARED_COLLAPSING("SharedCollapsingMergeTree", MergeVariant.COLLAPSING),
    VERSIONED_COLLAPSING("VersionedCollapsingMergeTree", MergeVariant.VERSIONED_COLLAPSING),
    REPLICATED_VERSIONED_COLLAPSING("ReplicatedVersionedCollapsingMergeTree", MergeVariant.VERSIONED_COLLAPSING),
    SHARED_VERSIONED_COLLAPSING("SharedVersionedCollapsingMergeTree", MergeVariant.VERSIONED_COLLAPSING),
    COALESCING("CoalescingMergeTree", MergeVariant.COALESCING),
    REPLICATED_COALESCING("ReplicatedCoalescingMergeTree", MergeVariant.COALESCING),
    SHARED_COALESCING("SharedCoalescingMergeTree", MergeVariant.COALESCING),
    KAFKA("Kafka", TableKind.KAFKA),
    ICEBERG("Iceberg", TableKind.ICEBERG),
    ICEBERG_S3("IcebergS3", TableKind.ICEBERG),
    ICEBERG_LOCAL("IcebergLocal", TableKind.ICEBERG),
    NULL("Null", TableKind.NULL),
    MEMORY("Memory", TableKind.MEMORY),
    FILE("File", TableKind.FILE),
    LOG("Log", TableKind.LOG),
    TINY_LOG("TinyLog", TableKind.LOG),
    STRIPE_LOG("StripeLog", TableKind.LOG),
    SET("Set", TableKind.SET),
    JOIN("Join", TableKind.JOIN),
    EMBEDDED_ROCKSDB("EmbeddedRocksDB", TableKind.KEY_VALUE),
    KEEPER_MAP("KeeperMap", TableKind.KEEPER_MAP),
    REDIS("Redis", TableKind.REDIS),
    DICTIONARY(DictionaryClauses.ENGINE, TableKind.DICTIONARY),
    BUFFER("Buffer", TableKind.BUFFER),
    DISTRIBUTED("Distributed", TableKind.DISTRIBUTED),
    MERGE("Merge", TableKind.MERGE);

    private final String text;
    private final TableKind kind;
    private final MergeVariant variant;

    EngineName(String text, TableKind kind) {
        this.text = text;
        this.kind = kind;
        this.variant = kind == TableKind.JOIN ? MergeVariant.FIRST_ROW : MergeVariant.PLAIN;
    }

    EngineName(String text, MergeVariant variant) {
        this.text = text;
        this.kind = TableKind.MERGE_TREE;
        this.variant = variant;
    }

    MergeVariant variant() {
        return variant;
    }

    public String text() {
        return text;
    }

    public TableKind kind() {
        return kind;
    }

    /** Whether it takes a ZooKeeper path and drops repeated inserts. Shared is what ClickHouse Cloud calls Replicated. */
    public static boolean isReplicated(DdlStatement.Engine engine) {
        return engine.name().startsWith("Replicated") || engine.name().startsWith("Shared");
    }

    public static Optional<EngineName> find(String text) {
        return Stream.of(values()).filter(name -> name.text.equals(text)).findFirst();
    }

    /** @throws UserException UNKNOWN_STORAGE (56) */
    public static EngineName require(String text) {
        if (text.equals("S3") || text.equals("S3Queue")) {
            throw new UserException(ErrorCode.UNKNOWN_STORAGE, "The table engine " + text
                    + " is not supported. Read with"
                    + " a view, CREATE VIEW v AS SELECT * FROM s3(…), and write with INSERT INTO FUNCTION s3(…)");
        }
        return find(text).orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_STORAGE, "Unknown table engine " + text
                + ". Engines here are " + Stream.of(values()).map(EngineName::text).collect(Collectors.joining(", "))));
    }
}
