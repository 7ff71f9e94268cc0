/** Aggregate functions that describe or compare distributions: higher moments, regression, tests and histograms. */
@NullMarked
package io.millrace.sql.aggregate.statistic;

import org.jspecify.annotations.NullMarked;
