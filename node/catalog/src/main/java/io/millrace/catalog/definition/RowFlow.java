package io.millrace.catalog.definition;

import io.millrace.sql.syntax.Query;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Where the rows of one table go under one catalog: through which views, with which queries, into which tables. Statements that leave
 * the flow as it is, such as ADD COLUMN or the CREATE of another table, do not outdate a block that is being inserted. Thread-safe.
 */
public final class RowFlow {
    private final Catalog catalog;
    private final TableEntry start;
    /** The index of the last catalog that was found to have the same flow. Each block asks, and a comparison looks at all views. */
    private volatile long sameIndex;

    /** One step of the rows, from a table into a view, or from a view, Buffer or Distributed table into its target. */
    private record Edge(UUID from, UUID to, Optional<Query> query, TableEntry.History history) {}

    public RowFlow(Catalog catalog, TableEntry start) {
        this.catalog = catalog;
        this.start = start;
        this.sameIndex = catalog.ddlIndex();
    }

    public Catalog catalog() {
        return catalog;
    }

    public TableEntry start() {
        return start;
    }

    /** Whether the table is attached under the same name in a later catalog, and its rows go the same ways there. */
    public boolean isSameIn(Catalog later) {
        if (later.ddlIndex() == sameIndex) {
            return true;
        }
        boolean isSame = later.attached(start.name())
                .filter(now -> now.uuid().equals(start.uuid()) && edgesOf(later, now).equals(edgesOf(catalog, start)))
                .isPresent();
        if (isSame) {
            sameIndex = later.ddlIndex();
        }
        return isSame;
    }

    /** Whether the rows go through the same views into the same tables as in another flow, whatever the tables are called. */
    public boolean hasSameEdgesAs(RowFlow other) {
        return edgesOf(catalog, start).equals(edgesOf(other.catalog, other.start));
    }

    private static Set<Edge> edgesOf(Catalog catalog, TableEntry start) {
        Set<Edge> edges = new HashSet<>();
        for (Deque<TableEntry> open = new ArrayDeque<>(List.of(start)); !open.isEmpty();) {
            TableEntry from = open.poll();
            // Rows that are written to a Kafka table leave the cluster, and a view that is being populated gets no new rows yet.
            boolean runsViews = from.kind() != TableKind.KAFKA || from.uuid().equals(start.uuid());
            Stream<TableEntry> views = runsViews ? catalog.viewsOf(from.name()).filter(view -> !view.isFilling())
                    : Stream.empty();
            Stream.concat(from.passesTo().flatMap(catalog::attached).stream(), views)
                    .filter(to -> edges.add(new Edge(from.uuid(), to.uuid(), to.query(), to.history())))
                    .forEach(open::add);
        }
        return edges;
    }
}
