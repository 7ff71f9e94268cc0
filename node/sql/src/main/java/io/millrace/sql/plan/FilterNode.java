package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;

/** Rows for which the condition holds (is neither zero nor NULL). */
public record FilterNode(PlanNode input, Bound condition) implements UnaryNode {}
