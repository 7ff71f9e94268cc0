/**
 * Commits a block to any number of tables in one multi, and appends the other changes of a table's log.
 *
 * <h2>Terms</h2>
 * <i>token</i>: random text that marks everything one commit writes. <i>target</i>: a table that gets parts of the
 * block. <i>block hash</i>: what makes two blocks the same for one target.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;table&gt;/blocks/&lt;hash&gt;   persistent   block/1: token; optional: partitions, dropped, firstTxn, view.
 *                                      The dedup window, oldest first by the transaction that inserted the block
 * </pre>
 * and the ledgers, log heads, log entries, structure and schema of the packages of those names.
 *
 * <h2>Steps</h2>
 * All packages and documents cite the steps of the commit by these numbers. This package does step 3. Before its first block, a consumer
 * takes ownership of the ledger, which is step 0.
 * <ol>
 * <li>Write: the caller writes the parts' files and records them as prepared, durably.</li>
 * <li>Produce: the caller sends the rows for Kafka tables that have no outbox.</li>
 * <li>Commit: one multi, in this order:
 * <pre>
 * check   /writers/&lt;node&gt;          the fence
 * setData ledger                   for each topic partition: next state, expecting the version of the caller's last
 * check   &lt;table&gt;/log              for each target: the head; fails after a drop, a roll or a write by a job
 * create  &lt;table&gt;/blocks/&lt;hash&gt;    if the target has one
 * create  &lt;table&gt;/log/&lt;g&gt;/log-     parts-added, with the new positions of the ledgers and the number of logs
 * check   &lt;table&gt;/blocks/&lt;hash&gt;    instead of these three, for a target that was found to have the block
 * </pre></li>
 * <li>Apply: the caller applies the entries and acknowledges.</li>
 * <li>Copy the offset: the caller commits it to Kafka, for lag tools.</li>
 * </ol>
 * When an operation of step 3 fails:
 * <ul>
 * <li>ledger: another owner has taken over: {@code Fenced}. Nothing is written. The caller drops the prepared parts
 * and stops the topic partition. No decision ever rests on a read, a lock held in memory, or a live session.</li>
 * <li>block hash: this target has the block already. It is left out and the others, and the ledgers, are sent again:
 * each target deduplicates by itself. If its hash is gone by then, it gets the block like the others.</li>
 * <li>one of {@link GatheredHashes}, which come last in the multi: nothing is written. The caller makes new parts without that insert.</li>
 * <li>log head: the table is gone: {@code TableGone}, nothing is written; or it has changed: sent again. If a job
 * has frozen the table or given it a view, {@link ViewsGuard} first waits, or ends the commit as stale.</li>
 * </ul>
 *
 * <h2>Guarantees</h2>
 * All targets get the block and all ledgers advance, or nothing happens. A commit is applied at most once, however often
 * it is sent; see the fence package for the argument. A block hash goes with its rows: after a drop,
 * {@link DroppedBlocks} deletes it. If the block still has rows in other table partitions, the hash stays and lists the dropped ones.
 * A retry of the block then inserts the rows of these alone, each partition under a hash of its own.
 *
 * <h2>After a lost reply</h2>
 * The fence is raised, then the logs of the targets are searched for the token above their writers' {@code LogPosition}s.
 * The other logs decide for a dropped one, also if another table has its path by now. For a commit without targets the ledger's token decides.
 * If this does not succeed in time the caller gets an
 * UnknownOutcomeException, deletes nothing, and calls commit again with the very same block commit. Where the log was truncated
 * past the place, a ledger or block hash with the token says that it was applied, and a ledger that only the multi, or only
 * somebody else's one write, can have moved says that it was not. If others have moved all ledgers on since, the outcome is
 * {@code Overtaken}: the ledgers are theirs, and the parts are kept until the table's state shows the outcome.
 *
 * <h2>After a crash</h2>
 * The next start opens the fence, then reads the logs to their end: prepared parts that are not named there never will
 * be.
 *
 * <h2>Failpoints</h2>
 * {@link io.millrace.coordination.commit.CommitFailpoints}.
 */
@NullMarked
package io.millrace.coordination.commit;

import org.jspecify.annotations.NullMarked;
