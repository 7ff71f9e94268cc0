/**
 * The sort of rows by key columns, for parts and for queries. Values become <i>words</i>: longs in the same order, which are sorted by
 * radix. Start at {@link io.millrace.values.sort.WordSort}.
 */
@NullMarked
package io.millrace.values.sort;

import org.jspecify.annotations.NullMarked;
