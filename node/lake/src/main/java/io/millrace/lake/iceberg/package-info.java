/**
 * Commits to Iceberg tables, with {@code iceberg-core}. {@link io.millrace.lake.api} has the steps that all commits share. This page has those of an
 * upsert, which makes a table with a key equal to the rows of an incremental view.
 *
 * <h2>Terms</h2>
 * Each row of the view has the <i>version</i> of the round that last changed it. Versions count within an <i>epoch</i>, which begins when the view is
 * created, restored or recovered, or loses a part. A <i>run</i> is the data files of one commit, which have all rows above some version.
 *
 * <h2>Layout</h2>
 * <pre>
 * property millrace.progress.{writer id}        … index=VERSION mark=epoch=E sequence=S floor=F; see {@link io.millrace.lake.iceberg.UpsertProgress}
 * property millrace.columns.{writer id}         FIELD_ID:HASH,…; see {@link io.millrace.lake.iceberg.ColumnChanges}
 * data/{W}/{attempt}/after-{version}-{n}.parquet   the files of a run
 * data/{W}/{attempt}/deletes-{n}.parquet        all deleted positions of one data file; .puffin from format version 3 on
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Read the current version of the table. Stop if another writer has changed its rows, or may have in snapshots that have expired. If the progress is
 * of another epoch or of a predecessor, its snapshot has expired, or the view has values that the stored rows lack, remove all files, and go on at step 4 with all rows.
 * <li>Read the keys that the view has changed since the progress. Choose the newest runs that are small or much deleted, and remove their files.
 * <li>Find the changed keys in the other files, and write the positions.
 * <li>Write the view's rows above the version of the oldest removed run, or above the progress. No row is ever copied from the lake.
 * <li>Commit all that with the view's columns, if the table then has as many rows as the view, and has got no snapshot since step 1.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Each snapshot is the view after one round. The view does not keep deleted keys for ever. But after steps 3 and 4 the table has each row of the view
 * once, so with the same number of rows it has no other. If the numbers differ, all rows are written.
 *
 * <h2>After a crash</h2>
 * The lake alone knows its progress, and the view has all rows. So nothing waits anywhere, and the next round begins at step 1.
 */
@NullMarked
package io.millrace.lake.iceberg;

import org.jspecify.annotations.NullMarked;
