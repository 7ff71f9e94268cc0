package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;

/** At most {@code limit} rows per combination of keys, after skipping {@code offset}. DISTINCT is a limit of one. */
public record LimitByNode(PlanNode input, List<Bound.Slot> keys, long limit, long offset) implements PlanNode {
    public LimitByNode {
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
