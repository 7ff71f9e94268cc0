/**
 * FINAL of a ReplacingMergeTree as a plain scan that leaves rows out.
 *
 * <h2>Terms</h2>
 * The <i>mask</i> of a part has the rows that FINAL hides: deleted ones, and those that a row with the same key <i>replaces</i>, because it
 * has a higher version, or the same and a later place in the table. A <i>group</i> is parts whose ranges of keys overlap.
 *
 * <h2>Layout</h2>
 * Masks are only in memory, and hold for exactly one set of parts. For each replaced row they name one part that replaces it.
 *
 * <h2>Steps</h2>
 * A query that meets other parts than the masks are for derives new ones, group by group:
 * <ol>
 * <li>Show the rows again that a part replaced which is gone.</li>
 * <li>Merge the keys of the new parts. Of each key, hide all rows but the best.</li>
 * <li>Look those up in the other parts, and hide the worse of each pair. Only granules that may have one of the keys are read.</li>
 * <li>After a merge, the rows of step 1 are hidden again now. If one is not, its replacement was deleted, and the group is done anew.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Parts never change, and a row is hidden only while the part that replaces it is there. So the masks depend on the set of parts alone,
 * whichever inserts, merges, mutations, drops or fetches have made it.
 *
 * <h2>After a crash</h2>
 * The first query that reads enough rows makes them again.
 */
@NullMarked
package io.millrace.database.table.mask;

import org.jspecify.annotations.NullMarked;
