/** Functions whose states do not grow with the rows: counts, sums, averages, extremes and moments. */
@NullMarked
package io.millrace.sql.aggregate.basic;

import org.jspecify.annotations.NullMarked;
