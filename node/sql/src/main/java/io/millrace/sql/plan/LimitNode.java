package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** Skips and cuts. */
public record LimitNode(PlanNode input, long limit, long offset) implements PlanNode {
    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }
}
