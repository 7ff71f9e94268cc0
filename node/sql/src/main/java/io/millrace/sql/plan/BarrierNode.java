package io.millrace.sql.plan;

/**
 * Hands on the rows that the row policies of a table have left. Below it are rows that the user may not see, so indexes there get only
 * conditions that cannot fail. No step is moved there: a policy is bound apart from the session, and must not share a result with an
 * expression that only looks the same.
 *
 * @param table its full name
 */
public record BarrierNode(PlanNode input, String table) implements UnaryNode {}
