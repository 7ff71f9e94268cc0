package io.millrace.server.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the system tables that level 4 lacks. A view that reads one would fail on such a node, and stop its ingestion. */
final class LaterSystemTables {
    private static final Set<String> FIFTH = Set.of("processes", "query_log", "errors", "metric_log",
            "asynchronous_metric_log", "data_type_families", "table_functions", "functions", "formats", "keywords",
            "time_zones");

    private LaterSystemTables() {}

    static Stream<LaterFeature> of(QualifiedName table) {
        boolean isFifth = "information_schema".equalsIgnoreCase(table.database())
                || ("system".equals(table.database()) && FIFTH.contains(table.name()));
        return isFifth ? LaterFeature.since(FormatLevel.FIFTH, "the table " + table) : Stream.empty();
    }
}
