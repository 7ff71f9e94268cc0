package io.millrace.pipelines.state;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * A Kafka table, and where its rows go.
 *
 * @param edges each after the one that leads to its source. Those of detached views are there, but nothing behind them
 */
record Flow(TableEntry table, List<Edge> edges) {
    /**
     * @param view  empty where a Distributed or Buffer table passes rows on
     * @param found the target; empty if there is no such table
     */
    record Edge(Optional<TableEntry> view, QualifiedName source, QualifiedName target, Optional<TableEntry> found) {
        /** The name that statements use: for the hidden table of a view, that of the view. */
        QualifiedName visibleTarget() {
            return view.filter(each -> each.innerTable().isPresent()).map(TableEntry::name).orElse(target);
        }

        boolean isAttached() {
            return view.filter(TableEntry::isDetached).isEmpty();
        }
    }

    Flow {
        edges = List.copyOf(edges);
    }

    /** Whether an attached view reads the Kafka table. */
    boolean isRead() {
        return edges.stream().anyMatch(Edge::isAttached);
    }

    List<TableEntry> withOutboxes() {
        return edges.stream()
                .flatMap(edge -> edge.found().stream())
                .filter(each -> each.kind().has(TableKind.Feature.OUTBOX))
                .toList();
    }
}
