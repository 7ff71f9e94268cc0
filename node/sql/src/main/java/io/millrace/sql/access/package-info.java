/**
 * Who runs a query and what they may do, as immutable values. A login proves an {@code Identity}. Each statement resolves it against the
 * catalog to {@code Rights}: {@code Grants} and row filters. A {@code Principal} is the two together, and is what everything else asks.
 */
@NullMarked
package io.millrace.sql.access;

import org.jspecify.annotations.NullMarked;
