/**
 * Exactly-once commits to an Iceberg table. This package has what a writer needs, without any class of Iceberg.
 * {@code iceberg.IcebergTables} opens a table. The other packages of {@code lake} use {@code iceberg-core}.
 *
 * <h2>Terms</h2> <i>version</i>: one state of the table's metadata. <i>writer</i>: one sequence of commits, with an id; several senders
 * may believe that they are that writer. <i>progress</i>: how far a writer has come. <i>attempt</i>: one try of a writer to make its next
 * commit. Its id holds a hash W of the table's and the writer's ids, and the number of the writer's commits before it.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * property millrace.progress.{writer id}   commits=N attempt=ID index=I mark=M; also in the snapshot's summary, which counts without it
 * property millrace.group.{topic}          the consumer group that was last connected to the table for this topic or pattern
 * data/{W}/begun/{attempt}.avro            an empty marker: this attempt may have left files
 * data/{W}/{attempt}/{n}.parquet           data files
 * metadata/...{attempt}....avro            manifests and their lists; each try has an id of its own
 * metadata/vN.metadata.json                versions, if there is no catalog; see place.DirectoryVersions
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Read the current version. Stop unless it has the table's id and the expected progress. Its schema and partition spec count.
 * <li>Write the marker.
 * <li>Write the data files.
 * <li>Read the current version. If the property names this attempt, it has committed. If it has changed otherwise, stop.
 * <li>Draft a version with the files and the new property, and commit it on top of the one of step 4. After a conflict go to step 4.
 * <li>Delete the manifests of the tries that have lost, and the marker.
 * </ol>
 *
 * <h2>Guarantees</h2> At most one commit follows each value of the property, because step 5 succeeds only on the version that step 4 has
 * seen. A REST catalog compares the newest snapshot instead, and each change of the property makes one. So a request that is under way
 * while somebody rolls the table back to that very snapshot is not refused. Compaction and expiry leave the property alone.
 *
 * <h2>After a crash</h2> The progress tells whether the commit was made. Once the writer has more commits than an attempt's id says, that
 * attempt can never commit. Upkeep then deletes those of its files that no snapshot names. It finds data files by the markers, and
 * manifests by their names.
 */
@NullMarked
package io.millrace.lake.api;

import org.jspecify.annotations.NullMarked;
