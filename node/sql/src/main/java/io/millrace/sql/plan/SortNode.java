package io.millrace.sql.plan;

import java.util.List;

/**
 * Sorts, stably.
 *
 * @param limit rows of the result that anyone will look at; with a small one no more than a multiple of it is kept
 */
public record SortNode(PlanNode input, List<OrderColumn> keys, long limit) implements UnaryNode {
    public SortNode {
        keys = List.copyOf(keys);
    }
}
