/**
 * Inserts that are acknowledged only when several replicas hold their rows, and reads that see all such inserts.
 *
 * <h2>Terms</h2>
 * A replica <i>holds</i> a block if it has applied the block's log entry, and each part of its set that spans the block is local or wholly
 * covered by stand-ins. Such parts are verified and synced. The <i>quorum mark</i> of a table says up to which block number rows may need
 * how many copies. It runs ahead of the log, so that few inserts have to write it. An insert that must not run in parallel takes the
 * table's insert lock.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;table&gt;/quorum   persistent, format level 4   quorum/1: mark and insert lock; absent until the first quorum insert
 * </pre>
 *
 * <h2>Steps of a quorum insert</h2>
 * <ol>
 * <li>Check that enough replicas are alive. Raise the mark and take the lock, if needed. A consumer that has just taken a ledger checks
 * that the earlier blocks have their copies.</li>
 * <li>Commit and apply, like any insert.</li>
 * <li>Ask the replicas until enough of them hold the block. Release the lock, and acknowledge.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * An acknowledged block with a quorum of N survives the loss of N - 1 disks. Merges keep this true: a merge of marked blocks starts only when N
 * replicas have all its sources, so each of them can repair the result.
 * <p>
 * A duplicate, or a block beyond the mark of step 1, may be in a merge that saw no mark. Then step 3 raises the mark and waits for all blocks
 * up to the end of the log, which include the sources of that merge. A consumer that takes a ledger does the same in step 1 if the log has
 * passed the mark, since the previous owner may have left before its step 3.
 *
 * <h2>After a crash</h2>
 * Nothing is undone. A committed block stays and is fetched as usual. The next insert or read releases the block's lock once the block has
 * its copies. A lock whose owner did not commit is taken over.
 */
@NullMarked
package io.millrace.storage.quorum;

import org.jspecify.annotations.NullMarked;
