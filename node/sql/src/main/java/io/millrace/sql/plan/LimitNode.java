package io.millrace.sql.plan;

/** Skips and cuts. */
public record LimitNode(PlanNode input, long limit, long offset) implements UnaryNode {}
