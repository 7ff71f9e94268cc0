package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/**
 * Sorts, stably.
 *
 * @param limit rows of the result that anyone will look at; with a small one no more than a multiple of it is kept
 */
public record SortNode(PlanNode input, List<OrderColumn> keys, long limit) implements PlanNode {
    public SortNode {
        keys = List.copyOf(keys);
    }

    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }
}
