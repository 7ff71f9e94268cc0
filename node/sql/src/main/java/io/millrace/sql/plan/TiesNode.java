package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** A limit over sorted rows that also keeps the rows whose keys equal those of the last one. */
public record TiesNode(PlanNode input, List<OrderColumn> keys, long limit, long offset) implements PlanNode {
    public TiesNode {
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
