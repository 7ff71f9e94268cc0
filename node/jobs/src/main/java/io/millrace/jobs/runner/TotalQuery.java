package io.millrace.jobs.runner;

import io.millrace.jobs.state.Totals;

/**
 * One number that a job takes of a table and of its shadow, to compare the two.
 *
 * @param name what messages call the number
 * @param sql an aggregate expression over the rows of either table
 */
public record TotalQuery(String name, Totals.Kind kind, String sql) {}
