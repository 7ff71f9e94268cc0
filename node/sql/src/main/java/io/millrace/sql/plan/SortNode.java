package io.millrace.sql.plan;

import java.util.List;

/**
 * Sorts, stably.
 *
 * @param limit rows of the result that anyone will look at; with a small one no more than a multiple of it is kept
 * @param readsInOrder the input is a scan whose parts are sorted by the keys already
 */
public record SortNode(PlanNode input, List<OrderColumn> keys, long limit, boolean readsInOrder) implements UnaryNode {
    public SortNode {
        keys = List.copyOf(keys);
    }

    public SortNode(PlanNode input, List<OrderColumn> keys, long limit) {
        this(input, keys, limit, false);
    }
}
