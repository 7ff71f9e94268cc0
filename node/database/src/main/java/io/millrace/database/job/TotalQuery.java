package io.millrace.database.job;

/**
 * One number that a job takes of a table and of its shadow.
 *
 * @param name for messages
 * @param sql  an aggregate over the table's rows
 */
record TotalQuery(String name, Totals.Kind kind, String sql) {}
