package io.millrace.sql.syntax;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What follows SYSTEM START SHARD REBALANCE.
 *
 * @param tables   empty for all
 * @param settings only {@link #RATE} and {@link #DRY_RUN}; any other is a setting of the query
 */
public record RebalanceClause(List<QualifiedName> tables, List<String> removedShards, List<String> keptShards,
        List<Setting> settings) {
    public static final String RATE = "max_bytes_per_second";
    public static final String DRY_RUN = "dry_run";

    public RebalanceClause {
        tables = List.copyOf(tables);
        removedShards = List.copyOf(removedShards);
        keptShards = List.copyOf(keptShards);
        settings = List.copyOf(settings);
    }

    /** Without the settings. It begins with a space, unless it is empty. */
    String text() {
        return list(" TABLE ", tables, SqlText::name) + list(" REMOVE SHARD ", removedShards, SqlText::string)
                + list(" KEEP SHARD ", keptShards, SqlText::string);
    }

    private static <T> String list(String prefix, List<T> items, Function<T, String> text) {
        return items.isEmpty() ? "" : items.stream().map(text).collect(Collectors.joining(", ", prefix, ""));
    }
}
