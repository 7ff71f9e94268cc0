package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import java.util.List;

/** Rows for which the condition holds (is neither zero nor NULL). */
public record FilterNode(PlanNode input, Bound condition) implements UnaryNode {
    @Override
    public List<Bound> expressions() {
        return List.of(condition);
    }
}
