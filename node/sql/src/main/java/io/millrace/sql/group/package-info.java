/**
 * GROUP BY and DISTINCT, on all threads and in any memory. Start reading at {@link io.millrace.sql.group.Aggregator}.
 *
 * <h2>Terms</h2>
 * A <i>range</i> is a run of input rows, cut by the data alone. Its partial result is a {@code GroupPiece}: keys, each with the arguments
 * of a row or with the states of a group. States are the accumulators' own, so plain {@code uniq} and {@code quantile} stay exact. Any
 * piece can be written as columns, and merged from them elsewhere. A <i>partition</i> has the keys whose hashes start with the same 7 bits.
 *
 * <h2>Steps</h2>
 * An input of one range goes straight into one table. Otherwise:
 * <ol>
 * <li>A task makes a piece of each range, or of a few together. Without calls, it drops rows that repeat the one before.
 * It aggregates the rows if their codes or hashes show that they fall
 * into few groups, and else keeps them as they are. It sorts a large piece by partition.
 * <li>The query's thread takes the pieces in the order of the ranges. It merges small ones into the <i>front table</i>, which is all that
 * a query of few groups needs. Large ones <i>wait</i>, and so does the front table, as a piece, when it is large or a large piece follows.
 * <li>When many pieces wait, one partition tries whether a table of them is much smaller. If so, all partitions <i>absorb</i> their slices
 * into tables. If not, and memory is short, the slices go to a temporary file. Tables never do.
 * <li>A task finishes each partition: its table takes the spilled slices, then the waiting ones. Results are handed on as they come. A
 * table that outgrows its share of memory takes no more groups. Their rows are split by 4 further bits, and finished later.
 * </ol>
 * Whether states may be merged and written is the {@link io.millrace.sql.aggregate.Division} of a function. If one forbids it, step 1
 * always keeps rows, and with keys the front table is not used.
 *
 * <p>A count of distinct values takes two levels, so that one large group is spread over threads and files like many small ones. The lower
 * level groups by the keys and the values. Its groups are a further input of the upper level, which counts them. ROLLUP and the like keep
 * the states of the finest groups, and aggregate those again for each set; their counts of distinct values stay sets in memory.
 *
 * <p>{@link io.millrace.sql.group.DistinctRows} has its own way, because it gives rows early and in the order of the input.
 *
 * <h2>Guarantees</h2>
 * <ul>
 * <li>Each group gets its rows and states in the order of the input. Which rows become one state depends on the data and on fixed limits
 * alone. So results, down to the last digit of a float, depend on neither threads nor spilling.
 * <li>The order of groups does not depend on threads. Only a table that outgrows its share in step 4 changes it.
 * <li>The states of one group must fit in memory.
 * </ul>
 */
@NullMarked
package io.millrace.sql.group;

import org.jspecify.annotations.NullMarked;
