package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;

/** Rows for which the condition holds (is neither zero nor NULL). */
public record FilterNode(PlanNode input, Bound condition) implements PlanNode {
    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }
}
