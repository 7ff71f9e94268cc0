/**
 * Keeps the result of a query current while the rows of its tables are inserted, replaced and deleted: {@code REFRESH … INCREMENTAL}.
 *
 * <h2>Terms</h2>
 * The first table in FROM is the <i>root</i>. Each other <i>source</i> is joined on its whole key. A <i>round</i> is one refresh. Its
 * <i>bound</i> in a log is the index up to which it reads. The <i>result</i> is a hidden ReplacingMergeTree with one log for all shards, and the
 * <i>receiver</i> is the table or topic after TO. A <i>full computation</i> is a round that runs the whole query.
 *
 * <p>There is no log of rows and no state of joins. A {@link io.millrace.coordination.table.ViewCursor} keeps merges from crossing the bounds,
 * so FINAL over the parts up to the last round's bound is a source as that round saw it.
 *
 * <h2>Layout</h2>
 * <pre>
 * /refreshes/&lt;view uuid&gt;.cluster   persistent   refresh/1, with the {@link io.millrace.database.system.RoundState} of the last round
 * &lt;table&gt;/log                      persistent   the head of the log of each source and of the result, with the view's cursor
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>With the view's claim, read the end of each log, and store all ends as bounds in one transaction.</li>
 * <li>Read the keys of the parts between the old and the new bounds, and their rows at both. Leave out the keys whose used columns are the same.
 * Add the root's rows that refer to changed keys of joined tables, and look up the rows that all of them are joined with.</li>
 * <li>Run the query over those rows, as they were and as they are. For GROUP BY, add the difference to the stored groups, or compute the
 * touched groups from the sources. If a cursor is broken, or a definition has changed, run the whole query instead of steps 2 and 3.</li>
 * <li>Compare the computed rows with the stored ones, and write the difference for the result and the receiver.</li>
 * <li>Commit those parts with the new bounds, if the claim still holds.</li>
 * <li>If TO names an Iceberg table, step 5 has kept the claim, and has written only the result. Let the lake read from it the rows with versions that
 * it lacks, and then end the attempt. If that fails, the round stays, and the lake catches up after a later one.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * After each round the result equals the query, with FINAL, over each log up to its bound. Every read checks after taking its snapshot that
 * the cursor still holds its bound, and whatever changes stored rows breaks the cursor in its own transaction. So no round mixes two states of a
 * table. Rows that move between shards write the heads of both logs, so step 1 sees each move in both or in neither.
 *
 * <p>When the query gets another column, a round first adds it to the result under a hidden name, and then fills it. The next round, which follows at
 * once, gives it its name. See {@link io.millrace.incremental.shape.ViewTableColumns}.
 *
 * <h2>After a crash</h2>
 * All progress is in step 5. Another node ends the claim, and repeats the round with later bounds. If ZooKeeper was recovered from the disks, or
 * the tables from a backup, the cursors are missing, and a full computation writes the difference to what is stored.
 *
 * <h2>Failpoints</h2>
 * Those of a refresh: see {@link io.millrace.database.refresh.RefreshFailpoints}.
 */
@NullMarked
package io.millrace.incremental;

import org.jspecify.annotations.NullMarked;
