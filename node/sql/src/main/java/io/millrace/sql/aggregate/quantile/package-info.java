/** The quantile functions, exact and approximate. */
@NullMarked
package io.millrace.sql.aggregate.quantile;

import org.jspecify.annotations.NullMarked;
