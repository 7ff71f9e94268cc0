package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import java.util.List;

/** At most {@code limit} rows per combination of keys, after skipping {@code offset}. DISTINCT is a limit of one. */
public record LimitByNode(PlanNode input, List<Bound.Slot> keys, long limit, long offset) implements UnaryNode {
    public LimitByNode {
        keys = List.copyOf(keys);
    }
}
