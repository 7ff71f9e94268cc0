package io.millrace.incremental.shape;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The query of an incremental view, taken apart.
 *
 * @param sources the root first, and then the joined tables in their order
 * @param lookups one for each source but the root
 * @param rows the joins and filters
 * @param grouping the GROUP BY over {@code rows}; empty if the query has none, and no aggregate
 * @param outputs the values of the query's columns, over the slots of the groups, or else of {@code rows}
 * @param key the positions of the columns that tell the rows of the result apart. With GROUP BY there is one for each of its keys, in order
 * @param fingerprint differs if the same rows in the sources could give another result
 */
public record ViewShape(List<Source> sources, List<Lookup> lookups, PlanNode rows, Optional<Grouping> grouping,
        List<Bound> outputs, Schema columns,
        List<Integer> key, String fingerprint) {

    /**
     * @param having over the slots of the groups
     * @param state empty if a changed group has to be computed anew
     */
    public record Grouping(AggregateNode groups, Optional<Bound> having, Optional<GroupState> state) {}

    public ViewShape {
        sources = List.copyOf(sources);
        lookups = List.copyOf(lookups);
        outputs = List.copyOf(outputs);
        key = List.copyOf(key);
    }

    public Source root() {
        return sources.getFirst();
    }

    public Optional<GroupState> state() {
        return grouping.flatMap(Grouping::state);
    }

    public List<String> keyNames() {
        return key.stream().map(position -> columns.field(position).name()).toList();
    }

    /** Returns a part of the query's plan in which other steps give the rows of the sources. Each must have the slots of its scan. */
    public PlanNode over(PlanNode plan, Function<Source, PlanNode> rowsOf) {
        return sources.stream()
                .filter(source -> source.isScannedBy(plan))
                .findFirst()
                .map(rowsOf)
                .orElseGet(() -> plan.withInputs(plan.inputs().stream().map(input -> over(input, rowsOf)).toList()));
    }
}
