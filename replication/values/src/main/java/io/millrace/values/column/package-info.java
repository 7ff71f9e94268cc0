/**
 * Columns and their builders.
 *
 * <p>A <i>column</i> holds values of one {@link io.millrace.values.column.Shape} in primitive arrays and does not know its type.
 * Columns are immutable once built; builders are the only mutable form. No boxed value stands between decoding and disk.
 */
@NullMarked
package io.millrace.values.column;

import org.jspecify.annotations.NullMarked;
