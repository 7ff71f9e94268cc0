/**
 * ORDER BY in two steps, for batches from anywhere. All sorts are stable.
 *
 * <p>The partial step, {@link io.millrace.sql.order.FirstRows}, makes a sorted <i>run</i> of a range of the input. The final step,
 * {@link io.millrace.sql.order.SortedRuns}, takes the runs in the order of their ranges, spills them if it must, and merges them.
 *
 * <p>A merge works on short sorted blocks, each with a <i>bound</i> that none of its rows comes before. It reads them in the order of their
 * bounds. All rows before the bound of the next block form a <i>stretch</i>, which any thread can sort alone. The blocks may be in memory,
 * in a temporary file, or the granules of a table.
 *
 * <p>With a LIMIT, the <i>cutoff</i> is the last row that is within the limit so far. Only rows before it are kept.
 */
@NullMarked
package io.millrace.sql.order;

import org.jspecify.annotations.NullMarked;
