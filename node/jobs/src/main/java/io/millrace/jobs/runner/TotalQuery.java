package io.millrace.jobs.runner;

import io.millrace.jobs.state.Totals;

/**
 * One number, such as a count or a sum, that a job computes over a table and over the hidden table that is to replace its rows, to compare
 * the two.
 *
 * @param name what messages call the number
 * @param sql an aggregate expression over the rows of either table
 */
public record TotalQuery(String name, Totals.Kind kind, String sql) {}
