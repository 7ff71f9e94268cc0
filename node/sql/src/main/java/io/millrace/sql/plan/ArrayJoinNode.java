package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.Set;

/**
 * One row per array element. The layout has the input's slots, then one per array.
 *
 * @param keepEmpty rows with empty arrays stay, with the element's default (LEFT ARRAY JOIN)
 * @param unread slots of the layout that no step above reads, and that may therefore have any values
 */
public record ArrayJoinNode(PlanNode input, List<Bound> arrays, Layout layout, boolean keepEmpty,
        Set<Bound.Slot> unread) implements UnaryNode {
    public ArrayJoinNode(PlanNode input, List<Bound> arrays, Layout layout, boolean keepEmpty) {
        this(input, arrays, layout, keepEmpty, Set.of());
    }

    public ArrayJoinNode {
        unread = Set.copyOf(unread);
        arrays = List.copyOf(arrays);
    }

    @Override
    public List<Bound> expressions() {
        return arrays;
    }
}
