/** Aggregate functions over events in order: funnels, retention, patterns, growth of counters, intervals and moving sums. */
@NullMarked
package io.millrace.sql.aggregate.sequence;

import org.jspecify.annotations.NullMarked;
