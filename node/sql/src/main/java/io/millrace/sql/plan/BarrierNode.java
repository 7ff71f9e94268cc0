package io.millrace.sql.plan;

/**
 * Hands on the rows that the row policies of a table have left. Below it are rows that the user may not see, so no limit and no
 * expression that could fail is moved there.
 *
 * @param table its full name
 */
public record BarrierNode(PlanNode input, String table) implements UnaryNode {}
