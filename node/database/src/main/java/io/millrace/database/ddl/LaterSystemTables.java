package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the system tables that older levels lack. A view that reads one would fail on such a node, and stop its ingestion. */
final class LaterSystemTables {
    private static final Set<String> BEFORE_FIFTH = Set.of("""
            asynchronous_metrics build_options clusters columns data_skipping_indices databases dead_letter_queue dead_letter_replays
            detached_parts dictionaries disks dropped_tables events kafka_consumers kafka_ledger kafka_outboxes macros
            merge_tree_settings merges metrics mutations named_collections numbers one part_log parts parts_columns replicas
            replicated_merge_tree_settings replication_queue settings storage_policies table_engines tables zeros zookeeper
            zookeeper_connection""".split("\\s+"));
    private static final Set<String> FIFTH = Set.of("processes", "query_log", "errors", "metric_log",
            "asynchronous_metric_log", "data_type_families", "table_functions", "functions", "formats", "keywords",
            "time_zones", "aggregate_function_combinators");

    private LaterSystemTables() {}

    static Stream<LaterFeature> of(QualifiedName table) {
        return LaterFeature.since(levelOf(table), "the table " + table);
    }

    private static int levelOf(QualifiedName table) {
        if ("information_schema".equalsIgnoreCase(table.database())) {
            return FormatLevel.FIFTH;
        }
        if (!"system".equals(table.database()) || BEFORE_FIFTH.contains(table.name())) {
            return FormatLevel.FIRST;
        }
        return FIFTH.contains(table.name()) ? FormatLevel.FIFTH : FormatLevel.CURRENT;
    }
}
