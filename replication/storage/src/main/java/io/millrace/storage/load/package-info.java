/**
 * Loads the files of parts from elsewhere into a table that nobody uses yet. {@code backup.load} has the whole protocol, with its
 * steps; steps 2 and 3 are here.
 *
 * <h2>Terms</h2>
 * A <i>saved part</i> is a part's file with what its log said of it. A <i>batch</i> is a run of saved parts that one thread prepares and
 * one transaction commits.
 *
 * <h2>Guarantees</h2>
 * Each saved part gets a log entry of its own, in the order in which it was given, so the last row of a key stays the last. The new parts
 * have level 0, no block hash and no Kafka offsets.
 *
 * <p>A part that was cold is uploaded if its table's {@link io.millrace.storage.mergescheduler.TargetDisk} says so. It passes through the
 * local disk as one received file, and batches run side by side only while the disk has room for all of them.
 *
 * <h2>After a crash</h2>
 * Received files are deleted at the next start, and the log decides about prepared parts, as for an insert. An object that no
 * log names is swept.
 */
@NullMarked
package io.millrace.storage.load;

import org.jspecify.annotations.NullMarked;
