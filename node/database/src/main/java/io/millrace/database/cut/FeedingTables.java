package io.millrace.database.cut;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;

/** Which tables of a catalog feed a table, through views and tables that pass rows on. Pure and immutable. */
public final class FeedingTables {
    private final Catalog catalog;
    /** For each table and view, those that it gets rows from. */
    private final Map<QualifiedName, List<QualifiedName>> sources = new HashMap<>();

    public FeedingTables(Catalog catalog) {
        this.catalog = catalog;
        catalog.tables().forEach(table -> {
            if (table.kind() == TableKind.MATERIALIZED_VIEW) {
                ViewSources.of(table).ifPresent(source -> connect(source, table.name()));
            } else if (table.kind() == TableKind.KAFKA) {
                connect(table.name(), DeadLetterTables.LETTERS);
            }
            table.passesTo().ifPresent(target -> connect(table.name(), target));
        });
    }

    private void connect(QualifiedName from, QualifiedName to) {
        sources.computeIfAbsent(to, _ -> new ArrayList<>()).add(from);
    }

    /** The Kafka tables that feed it. For a Kafka table: those that feed its outbox. */
    List<TableEntry> of(TableEntry table) {
        return walk(sources.getOrDefault(table.name(), List.of()), source -> source.kind() != TableKind.KAFKA).stream()
                .filter(source -> source.kind() == TableKind.KAFKA)
                .toList();
    }

    /** These tables, and all views and tables whose rows may reach them, also through a topic. */
    public List<TableEntry> withAllBefore(Collection<QualifiedName> tables) {
        return walk(tables, _ -> true);
    }

    private List<TableEntry> walk(Collection<QualifiedName> first, Predicate<TableEntry> isPassed) {
        Map<QualifiedName, TableEntry> found = new LinkedHashMap<>();
        for (Queue<QualifiedName> open = new ArrayDeque<>(first); !open.isEmpty();) {
            catalog.entry(open.remove())
                    .filter(table -> found.putIfAbsent(table.name(), table) == null && isPassed.test(table))
                    .ifPresent(table -> open.addAll(sources.getOrDefault(table.name(), List.of())));
        }
        return List.copyOf(found.values());
    }
}
