package io.millrace.folders.plan;

import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.folders.definition.ObjectName;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Orders the objects of a folder so that the history of a view reaches the views behind it. A new view whose source stores no rows, such as
 * a Null table, gets only the rows that pass after its creation. It therefore moves ahead of the views whose rows reach it, together
 * with the objects that it needs. All other objects keep their order. Used once, by one thread.
 */
final class ViewOrder {
    /** An object, with the objects that must exist before it can be created. */
    private record Node(Wanted wanted, List<Node> needs) {}

    private final History.Flows flows;
    private final Predicate<ObjectName> isNew;
    private final Predicate<Wanted> mayPopulate;
    private final Map<ObjectName, Node> nodes = new LinkedHashMap<>();
    private final Map<ObjectName, Wanted> placed = new LinkedHashMap<>();
    /** The objects that are waiting in {@link #place} until others have been placed ahead of them. */
    private final Set<ObjectName> waiting = new HashSet<>();

    /**
     * @param all the objects, each after those that it needs
     * @param database the database of the names that have none
     * @param mayPopulate whether an object is a view that the plan may create with POPULATE
     */
    ViewOrder(Collection<Wanted> all, String database, History.Flows flows, Predicate<ObjectName> isNew,
            Predicate<Wanted> mayPopulate) {
        this.flows = flows;
        this.isNew = isNew;
        this.mayPopulate = mayPopulate;
        // Only earlier objects count as needed, so the needs have no cycle.
        for (Wanted wanted : all) {
            nodes.put(wanted.object(), new Node(wanted,
                    wanted.declared().named(database).stream().map(nodes::get).filter(Objects::nonNull).toList()));
        }
    }

    List<Wanted> sort() {
        nodes.values().forEach(this::place);
        return List.copyOf(placed.values());
    }

    /** Appends an object after all that should precede it. Returns false if it needs a waiting object; it is then placed later. */
    private boolean place(Node node) {
        ObjectName object = node.wanted().object();
        if (placed.containsKey(object)) {
            return true;
        }
        if (!waiting.add(object)) {
            return false;
        }
        boolean canExist = node.needs().stream().allMatch(this::place);
        if (canExist) {
            if (mayPopulate.test(node.wanted())) {
                newViewsWithoutHistoryBehind(node.wanted()).forEach(this::place);
            }
            placed.put(object, node.wanted());
        }
        waiting.remove(object);
        return canExist;
    }

    private List<Node> newViewsWithoutHistoryBehind(Wanted view) {
        return flows.wanted()
                .reachedFrom(view.name())
                .stream()
                .skip(1)
                .filter(reached -> ViewSources.of(reached)
                        .filter(source -> FillingViews.storedSource(source, flows.wantedCatalog()).isEmpty())
                        .isPresent())
                .map(reached -> ObjectName.table(reached.name()))
                .filter(isNew)
                .map(nodes::get)
                .filter(Objects::nonNull)
                .toList();
    }
}
