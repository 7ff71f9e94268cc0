package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the groups of an aggregation into coarser ones: ROLLUP, CUBE, GROUPING SETS and WITH TOTALS. The layout has the keys, which may
 * have become Nullable, then the aggregates, then a slot for each call of {@code grouping()}. Keys are given by their places.
 *
 * @param sets the keys of each set; the other keys take their defaults
 * @param groupings the arguments of each call of {@code grouping()}
 * @param keepsEmptySet whether the set without keys has a row even if there is no input
 * @param having which groups count for the totals; it does not filter the output
 */
public record GroupingNode(AggregateNode input, List<List<Integer>> sets, List<List<Integer>> groupings,
        boolean keepsEmptySet, boolean hasTotals, @Nullable Bound having, Layout layout) implements UnaryNode {
    public GroupingNode {
        sets = List.copyOf(sets);
        groupings = List.copyOf(groupings);
    }

    @Override
    public List<Bound> expressions() {
        return having == null ? List.of() : List.of(having);
    }
}
