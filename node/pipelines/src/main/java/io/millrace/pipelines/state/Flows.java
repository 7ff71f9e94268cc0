package io.millrace.pipelines.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The flows of one catalog. Pure and immutable. */
final class Flows {
    private final Catalog catalog;
    private final Map<QualifiedName, List<TableEntry>> viewsBySource = new HashMap<>();
    private final Map<QualifiedName, Flow> flows = new LinkedHashMap<>();

    Flows(Catalog catalog) {
        this.catalog = catalog;
        Set<QualifiedName> written = new HashSet<>();
        catalog.tables().forEach(table -> {
            ViewSources.of(table)
                    .ifPresent(source -> viewsBySource.computeIfAbsent(source, _ -> new ArrayList<>()).add(table));
            table.passesTo().ifPresent(written::add);
        });
        catalog.tables()
                .filter(table -> table.kind() == TableKind.KAFKA)
                .filter(table -> viewsBySource.containsKey(table.name()) || !written.contains(table.name()))
                .forEach(table -> flows.put(table.name(), new Flow(table, edgesFrom(table.name()))));
    }

    private List<Flow.Edge> edgesFrom(QualifiedName kafkaTable) {
        List<Flow.Edge> edges = new ArrayList<>(viewsOf(kafkaTable, kafkaTable));
        Set<QualifiedName> seen = new HashSet<>();
        for (int i = 0; i < edges.size(); i++) {
            Flow.Edge edge = edges.get(i);
            // The views of a Kafka table see what is consumed, not what is written.
            Optional<TableEntry> next = edge.found().filter(table -> table.kind() != TableKind.KAFKA);
            if (edge.isAttached() && next.isPresent() && seen.add(edge.target())) {
                TableArguments.destination(next.get())
                        .ifPresent(to -> edges
                                .add(new Flow.Edge(Optional.empty(), edge.visibleTarget(), to, catalog.entry(to))));
                edges.addAll(viewsOf(edge.target(), edge.visibleTarget()));
                edge.view().ifPresent(view -> edges.addAll(viewsOf(view.name(), edge.visibleTarget())));
            }
        }
        return edges;
    }

    private List<Flow.Edge> viewsOf(QualifiedName read, QualifiedName source) {
        return viewsBySource.getOrDefault(read, List.of()).stream().map(view -> {
            QualifiedName target = view.target().orElseThrow();
            return new Flow.Edge(Optional.of(view), source, target, catalog.entry(target));
        }).toList();
    }

    @SuppressWarnings("ReferenceEquality") // Comparing whole catalogs would cost more than making the flows again.
    boolean isOf(Catalog other) {
        return catalog == other;
    }

    /** In order of name. A Kafka table that views only write to has none. */
    List<Flow> matching(Predicate<TableEntry> isWanted) {
        return flows.values().stream().filter(flow -> isWanted.test(flow.table())).toList();
    }

    Optional<Flow> of(QualifiedName kafkaTable) {
        return Optional.ofNullable(flows.get(kafkaTable));
    }
}
