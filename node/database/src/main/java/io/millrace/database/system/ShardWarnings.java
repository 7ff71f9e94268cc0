package io.millrace.database.system;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.EngineArguments;
import io.millrace.database.catalog.MergeVariant;
import io.millrace.database.catalog.TableArguments;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.catalog.ViewSources;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the tables that need all rows of a key in one shard, and get them from Kafka, which does not keep a key in its shard. */
public final class ShardWarnings {
    static final String FORMAT = "Table {} ({}) is fed from Kafka table {}, and the cluster has the shards {}. When a topic"
            + " partition moves to another shard, its new rows do not replace or cancel the old ones, also under FINAL."
            + " Give all nodes the same macro shard, or use a cluster of one shard for this table";
    private static final Set<MergeVariant> NEED_ONE_SHARD = Set.of(MergeVariant.REPLACING, MergeVariant.COLLAPSING,
            MergeVariant.VERSIONED_COLLAPSING);

    private ShardWarnings() {}

    public static List<String> of(Catalog catalog, List<String> shards) {
        if (shards.size() < 2) {
            return List.of();
        }
        Map<QualifiedName, List<TableEntry>> views = new HashMap<>();
        catalog.tables()
                .filter(table -> !table.isDetached())
                .forEach(view -> ViewSources.of(view)
                        .ifPresent(source -> views.computeIfAbsent(source, _ -> new ArrayList<>()).add(view)));
        return catalog.tables()
                .filter(table -> table.kind() == TableKind.KAFKA && !table.isDetached())
                .flatMap(kafka -> fedFrom(kafka, views, catalog).stream()
                        .flatMap(name -> catalog.attached(name).stream())
                        .filter(ShardWarnings::needsOneShard)
                        .map(table -> FORMAT.replace("{}", "%s")
                                .formatted(table.name(), table.engineName(), kafka.name(), shards)))
                .sorted()
                .toList();
    }

    private static boolean needsOneShard(TableEntry table) {
        return table.kind() == TableKind.MERGE_TREE
                && NEED_ONE_SHARD.contains(EngineArguments.of(table.engine().orElseThrow()).variant());
    }

    /** Through any number of views, and tables that pass their rows on. Rows for another Kafka table leave the node. */
    private static Set<QualifiedName> fedFrom(TableEntry kafka, Map<QualifiedName, List<TableEntry>> views,
            Catalog catalog) {
        Set<QualifiedName> reached = new LinkedHashSet<>();
        Deque<TableEntry> open = new ArrayDeque<>(views.getOrDefault(kafka.name(), List.of()));
        while (!open.isEmpty()) {
            TableEntry table = open.poll();
            if (table.kind() != TableKind.KAFKA && reached.add(table.name())) {
                open.addAll(views.getOrDefault(table.name(), List.of()));
                table.target()
                        .or(table::innerTable)
                        .or(() -> TableArguments.destination(table))
                        .flatMap(catalog::attached)
                        .ifPresent(open::add);
            }
        }
        return reached;
    }
}
