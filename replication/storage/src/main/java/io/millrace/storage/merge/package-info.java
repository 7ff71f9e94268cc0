/**
 * Which parts to merge, and how to make one part of several. Knows nothing of the log, of replicas or of threads.
 *
 * <ol>
 * <li>{@link io.millrace.storage.merge.MergePolicy} chooses neighbours in block order within one table partition.
 * <li>A {@link io.millrace.storage.merge.MergeRecipe} reads each of them in key order.
 * <li>{@link io.millrace.storage.merge.MergedRows} joins the streams; of rows with equal keys the older comes first.
 * <li>The table's {@link io.millrace.storage.merge.MergeRule} drops or combines rows.
 * <li>{@link io.millrace.storage.merge.PartMerger} writes the result as a prepared part.
 * </ol>
 *
 * A merge holds about one granule of each source in memory, however large the parts are.
 */
@NullMarked
package io.millrace.storage.merge;

import org.jspecify.annotations.NullMarked;
