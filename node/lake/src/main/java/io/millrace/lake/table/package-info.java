/**
 * Iceberg tables: what their definitions mean, and how their {@linkplain io.millrace.database.table.outbox outboxes} are sent, exactly
 * once. The packages {@code lake.data} and {@code lake.iceberg} write the files and commit.
 *
 * <h2>Terms</h2>
 * <i>lake</i>: where the Iceberg table is: a directory, a bucket or a REST catalog. Only CREATE TABLE makes a table there. A sender that
 * finds none waits, so no node begins a second one unnoticed.
 *
 * <h2>Layout</h2>
 * <pre>
 * the outbox's parts   rows in the table's stored columns, as it had them when the part was made
 * the Iceberg table    for each sender id the progress: the log index and the lineage of the last part whose rows it has
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>When parts are due, read the progress from the lake. Then apply the log to its end. If the progress has passed a part, go on
 * at step 4. If it does not fit the log, stop until a statement allows duplicates.
 * <li>Write the first parts into new files, in log order, up to one that is not fetched yet or has columns that this node does not know.
 * <li>Commit the files and the new progress, if the progress is still that of step 1. Go on at step 1.
 * <li>Make sure that readers find the current version. Drop the parts up to the progress.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * At most one commit follows each progress, and it has all parts between that progress and its own. So no row is in the table twice,
 * whatever stale senders and late requests do. No reply to a commit is trusted: only step 1 leads to step 4, so no row is lost.
 *
 * <h2>After a crash</h2>
 * Any failure leads to step 1. Files without a commit are in no snapshot, and the upkeep after a later step 4 deletes them. It runs on a
 * thread of its own, and leaves alone every attempt that may still commit.
 */
@NullMarked
package io.millrace.lake.table;

import org.jspecify.annotations.NullMarked;
