/**
 * Builds a new ZooKeeper tree from the {@linkplain io.millrace.storage.journal journals} on the nodes' disks.
 *
 * <h2>Terms</h2>
 * The <i>base</i> of a log is the replica whose state the new log continues from. A commit is <i>rolled forward</i> if entries that no base
 * has applied are appended again. It is <i>taken back</i> if its parts are dropped and its ledgers are reset to before it. Two histories
 * have <i>forked</i> if they have different entries at one index, or different blocks with the same messages.
 *
 * <h2>Layout</h2>
 * The plan stores nothing.
 *
 * <h2>Steps of the plan</h2>
 * <ol>
 * <li>If histories have forked, choose one. An outdated ZooKeeper counts as one more source, unless it belongs to the other history.
 * <li>For each log, take the replica that has applied most.
 * <li>Join log tails, intents and prepared parts by token. A commit counts if a log or a part set has it, if its outcome is recorded, or if
 * a ledger went past it above the floor and no other commit overlaps it. A block whose rows are not all on the disks is taken back if it is
 * the last of its ledgers.
 * <li>Append the missing entries in their old order, and write the block hashes of rows that are still there.
 * <li>Put each ledger after its last kept commit, or at a later state that has stored no further rows. Raise its epoch.
 * <li>Take the other znodes from the newest znode copy, and replay the kept transactions on them. List each pending ON CLUSTER
 * statement whose progress may not fit the logs. The operator chooses whether its shard runs it from the start, or leaves it out.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * An entry is appended only if log tails without a hole show that the base has not applied it, so no entry is applied twice. A commit that
 * is abandoned is in no table, and its ledgers are before it. If all disks report, no acknowledged row is lost or doubled. Otherwise the
 * plan names what it cannot know. Clocks decide only the order of unacknowledged entries, and of writes to one copied znode.
 *
 * <h2>After a crash</h2>
 * The plan is made again. Nodes keep their journals through a recovery, so ZooKeeper may be lost again at once.
 */
@NullMarked
package io.millrace.storage.zkrecovery;

import org.jspecify.annotations.NullMarked;
