package io.millrace.sql.plan;

/** Skips and cuts. */
public record LimitNode(PlanNode input, long limit, long offset) implements UnaryNode {
    /** How many rows of the input it looks at. */
    public long reach() {
        return limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : limit + offset;
    }
}
