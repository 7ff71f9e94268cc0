/**
 * Window functions, computed over rows that are already sorted.
 *
 * <p>A <i>partition</i> is a run of rows with equal PARTITION BY keys. <i>Peers</i> also have equal ORDER BY keys. A row's <i>frame</i> is
 * the part of its partition that an aggregate function sees. From row to row, neither end of any of these moves backwards.
 */
@NullMarked
package io.millrace.sql.window;

import org.jspecify.annotations.NullMarked;
