package io.millrace.sql.access;

import io.millrace.sql.syntax.Expression;

/**
 * Which rows of a table the row policies leave to a principal.
 *
 * @param isNamed false if the table has policies and none of them names the principal; the condition is then never true
 */
public record RowFilter(Expression condition, boolean isNamed) {}
