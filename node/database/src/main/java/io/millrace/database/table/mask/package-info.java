/**
 * Runs FINAL on a ReplacingMergeTree as a plain scan that leaves out the hidden rows, instead of merging the parts in every query.
 *
 * <h2>Terms</h2>
 * A row <i>replaces</i> another row with the same key if it has a higher version, or the same version and a later place in the table. The
 * <i>mask</i> of a part is the set of its rows that FINAL hides: the deleted rows and the replaced rows. A <i>group</i> is a set of parts
 * whose ranges of keys overlap.
 *
 * <h2>Layout</h2>
 * Masks exist only in memory, and are valid for exactly one set of parts. For each replaced row, the mask names one part that replaces it.
 *
 * <h2>Steps</h2>
 * If a query's parts differ from the parts that the cached masks are for, the query computes new masks, group by group:
 * <ol>
 * <li>Make the rows visible again that were replaced by a part that is gone.</li>
 * <li>Merge the keys of the new parts. For each key, hide all rows but the winner.</li>
 * <li>Look up the winners' keys in the other parts, and hide the loser of each pair. Only granules that may have one of the keys are
 * read.</li>
 * <li>Check that the rows of step 1 are hidden again, as they are if the missing part was merged into a new one. If a row is still visible,
 * the row that replaced it was removed, and the group's masks are computed from scratch.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Parts never change, and a replaced row is hidden only while the part that replaces it exists. So the masks depend on the set of parts
 * alone, whichever inserts, merges, mutations, drops or fetches have produced that set.
 *
 * <h2>After a crash</h2>
 * The masks are lost. The first query that reads enough rows computes them again.
 */
@NullMarked
package io.millrace.database.table.mask;

import org.jspecify.annotations.NullMarked;
