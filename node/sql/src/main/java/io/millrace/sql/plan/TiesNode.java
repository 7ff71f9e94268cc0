package io.millrace.sql.plan;

import java.util.List;

/** A limit over sorted rows that also keeps the rows whose keys equal those of the last one. */
public record TiesNode(PlanNode input, List<OrderColumn> keys, long limit, long offset) implements UnaryNode {
    public TiesNode {
        keys = List.copyOf(keys);
    }
}
