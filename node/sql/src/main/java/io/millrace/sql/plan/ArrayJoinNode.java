package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;

/**
 * One row per array element. The layout has the input's slots, then one per array.
 *
 * @param keepEmpty rows with empty arrays stay, with the element's default (LEFT ARRAY JOIN)
 */
public record ArrayJoinNode(PlanNode input, List<Bound> arrays, Layout layout, boolean keepEmpty) implements UnaryNode {
    public ArrayJoinNode {
        arrays = List.copyOf(arrays);
    }

    @Override
    public List<Bound> expressions() {
        return arrays;
    }
}
