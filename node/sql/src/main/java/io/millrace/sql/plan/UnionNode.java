package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** One input after the other; each gives the same types at the same positions. */
public record UnionNode(List<PlanNode> inputs, Layout layout) implements PlanNode {
    public UnionNode {
        inputs = List.copyOf(inputs);
    }
}
