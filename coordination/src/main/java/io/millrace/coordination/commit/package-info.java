/**
 * Commits a block to any number of tables in one ZooKeeper multi, and appends the other changes of a table's log.
 *
 * <h2>Terms</h2>
 * A <i>token</i> is a random text that marks everything that one commit writes. A <i>target</i> is a table that gets parts of the block. A
 * <i>block hash</i> identifies a block within one target, so that a repeated insert is recognised. A <i>ledger</i> is the znode that
 * records how far a topic partition has been consumed.
 *
 * <h2>Layout</h2>
 * <pre>
 * &lt;table&gt;/blocks/&lt;hash&gt;   persistent   block/1: token; optional: partitions, dropped, firstTxn, view, refilled.
 *                                      The dedup window, oldest first by the transaction that inserted the block
 * </pre>
 * A commit also uses ledgers, log heads, log entries, and the structure and schema znodes, which their own packages describe.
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
 * setData ledger                   for each topic partition: next state, expecting the version of the caller's last write
 * check   &lt;table&gt;/log              for each target: the head; fails after a drop, a roll or a write by a job
 * create  &lt;table&gt;/blocks/&lt;hash&gt;    if the target has one
 * create  &lt;table&gt;/log/&lt;g&gt;/log-     parts-added, with the new positions of the ledgers and the number of logs
 * check   &lt;table&gt;/blocks/&lt;hash&gt;    instead of these three, for a target that was found to have the block
 * </pre>
 * </li>
 * <li>Apply: the caller applies the log entries to its replicas and acknowledges the block.</li>
 * <li>Copy the offset: the caller commits the offset to Kafka too, for tools that show lag.</li>
 * </ol>
 * If an operation of step 3 fails, the multi writes nothing. What follows depends on the operation:
 * <ul>
 * <li>A ledger: another consumer has taken over, and the outcome is {@code Fenced}. The caller drops the prepared parts and stops the topic
 * partition. Ownership is never decided by a read, by a lock held in memory, or by a live session.</li>
 * <li>A block hash: this target has the block already. Each target deduplicates by itself, so the multi is sent again with the ledgers and
 * the other targets. If the hash is gone by that time, the target gets the block like the others.</li>
 * <li>One of the {@link GatheredHashes}: the caller writes new parts without the duplicate insert.</li>
 * <li>A log head: if the table was dropped, the outcome is {@code TableGone}. Otherwise the head is read again and the multi is sent again.
 * If a job has frozen the table or given it a view, {@link ViewsGuard} first waits, or ends the commit as stale.</li>
 * </ul>
 *
 * <h2>Guarantees</h2>
 * All targets get the block and all ledgers advance, or nothing happens. A commit is applied at most once, however often it is sent; see
 * the fence package for the argument. After a block's rows are dropped, {@link DroppedBlocks} deletes the block's hash. If the block still
 * has rows in other table partitions, the hash stays and lists the dropped partitions. A retry of the block then inserts only the rows of
 * the dropped partitions, each partition under a hash of its own.
 *
 * <h2>After a lost reply</h2>
 * The committer raises the fence, so that the lost request can no longer be applied. It then searches each target's log for the token,
 * above the writer's {@code LogPosition}. If a target was dropped, the logs of the other targets decide, even if another table has the path
 * by now. For a commit without targets, the token in the ledger decides. If the search does not succeed in time, the caller gets an
 * UnknownOutcomeException, deletes nothing, and calls commit again with the same block commit.
 *
 * <p>If a log was truncated past the place of the entry, other evidence is used. A ledger or a block hash that carries the token proves
 * that the commit was applied. A ledger that still has the expected version, or that has had exactly one write by somebody else, proves
 * that it was not. If other consumers have moved all ledgers further, the outcome is {@code Overtaken}: those consumers own the ledgers,
 * and the parts are kept until the table's state shows the outcome.
 *
 * <h2>After a crash</h2>
 * The next start opens the fence, then reads the logs to their end. A prepared part that no log entry names by then will never be
 * committed.
 *
 * <h2>Failpoints</h2>
 * See {@link io.millrace.coordination.commit.CommitFailpoints}.
 */
@NullMarked
package io.millrace.coordination.commit;

import org.jspecify.annotations.NullMarked;
