package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Where rows go in one catalog. It answers without a search of all tables, which a plan of many objects could not afford. Immutable. */
final class RowPaths {
    private final Catalog catalog;
    private final Map<QualifiedName, List<TableEntry>> viewsBySource = new HashMap<>();
    private final Map<QualifiedName, List<TableEntry>> writersByTarget = new HashMap<>();

    RowPaths(Catalog catalog) {
        this.catalog = catalog;
        catalog.tables().filter(table -> !table.isDetached()).forEach(table -> {
            ViewSources.of(table)
                    .ifPresent(source -> viewsBySource.computeIfAbsent(source, _ -> new ArrayList<>()).add(table));
            Stream.concat(table.passesTo().stream(), table.refresh().flatMap(RefreshClause::changesTo).stream())
                    .forEach(target -> writersByTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(table));
        });
    }

    List<TableEntry> viewsOf(QualifiedName source) {
        return viewsBySource.getOrDefault(source, List.of());
    }

    /** Returns the materialized views that write to a table, also through Buffer and Distributed tables. */
    List<TableEntry> writersOf(QualifiedName table) {
        Set<QualifiedName> seen = new HashSet<>(Set.of(table));
        List<TableEntry> views = new ArrayList<>();
        for (Deque<QualifiedName> open = new ArrayDeque<>(seen); !open.isEmpty();) {
            for (TableEntry writer : writersByTarget.getOrDefault(open.poll(), List.of())) {
                if (writer.kind().isView()) {
                    views.add(writer);
                } else if (seen.add(writer.name())) {
                    open.add(writer.name());
                }
            }
        }
        return views;
    }

    /** Returns the table or view, and all that its rows reach. Those of a Kafka table leave the cluster, unless it is the start. */
    List<TableEntry> reachedFrom(QualifiedName start) {
        Map<QualifiedName, TableEntry> found = new LinkedHashMap<>();
        for (Deque<TableEntry> open = new ArrayDeque<>(catalog.entry(start).stream().toList()); !open.isEmpty();) {
            TableEntry table = open.poll();
            if (found.putIfAbsent(table.name(), table) == null
                    && (table.kind() != TableKind.KAFKA || table.name().equals(start))) {
                table.passesTo().flatMap(catalog::entry).ifPresent(open::add);
                open.addAll(viewsOf(table.name()));
            }
        }
        return List.copyOf(found.values());
    }

    /** Finds a view that writes to this table, and is not among the given ones. */
    Optional<TableEntry> otherWriterOf(TableEntry table, List<TableEntry> own) {
        return writersOf(table.name()).stream()
                .filter(writer -> own.stream().noneMatch(each -> each.name().equals(writer.name())))
                .findFirst();
    }
}
