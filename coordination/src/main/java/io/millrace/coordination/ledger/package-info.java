/**
 * How far each topic partition has been consumed, and who may go on.
 *
 * <h2>Terms</h2>
 * <i>ledger</i>: the znode of one topic partition of one consumer group. <i>owner</i>: who may commit to it.
 * <i>epoch</i>: raised by each change of owner. <i>version</i>: ZooKeeper's count of writes; the fence.
 *
 * <h2>Layout</h2>
 * <pre>
 * /kafka/&lt;group&gt;/&lt;topic&gt;/&lt;topic partition&gt;   ledger/1: topic id, next offset, leader epoch, owner, epoch,
 *                                                 counters, gaps, token of the last write; ids of
 *                                                 former topics of that name, if there were any; the shard, if it is pinned
 * /kafka-names/&lt;group&gt;/&lt;topic&gt;                  ledger-names/1: id of the Kafka cluster that the above belongs to
 * /kafka-clusters/&lt;cluster&gt;/&lt;group&gt;/&lt;topic&gt;/&lt;topic partition&gt;
 *                                                 ledger/1, of another Kafka cluster with equal names
 * /cluster/restored-groups/&lt;group&gt;                restored-topics/1: the time of the cut that each topic or pattern was taken back to
 * /cluster/delivered/&lt;path of a ledger&gt;           delivered/1: how far topics and lakes had got its messages before a restore
 * /cluster/restored-ledgers                       restored-ledgers-due/1 while its children are pending; otherwise empty
 * /cluster/restored-ledgers/&lt;n&gt;                   group-restore/1: a batch of ledger states to restore
 * </pre>
 *
 * Names of groups and topics are unique within a Kafka cluster only. The cluster that uses them first owns the path without a
 * cluster. Format level 1 knew nothing of clusters, and counted all of them in that path; such ledgers belong to the cluster whose topic
 * they count for. A topic partition that has a ledger in its cluster's own path keeps it, whoever owns the names.
 *
 * <h2>Steps</h2>
 * Two steps of the {@linkplain io.millrace.coordination.commit commit} write a ledger. Step 0 takes ownership: write owner = me, epoch + 1,
 * expecting the version read; then consume from the next offset. Step 3 commits a block, expecting the version of the write before.
 * A bad version in either: another owner has taken it; stop.
 *
 * <p>
 * A restore writes ledgers in the transaction that publishes its tables, with a higher epoch and the counters of the backup. If they do
 * not fit, it stores them in batches first, and that transaction only marks the batches as pending ("due"). Any code that takes, moves or
 * saves a ledger applies pending batches first. A batch is deleted in the transaction that applies it. Batches that were never marked have
 * no effect, and the next restore that needs batches deletes them.
 *
 * <p>
 * Seeks, and all writes of batches, pass the node's fence. So its journal has them before any row depends on them.
 *
 * <h2>Guarantees</h2>
 * consumed = inserted + filtered + skipped + deadLettered + gap + repeated in every state. The next offset moves only by a write
 * that expects the version its writer has read, so two owners never both advance from the same state.
 *
 * <h2>After a crash or an unknown outcome</h2>
 * Every write carries a token of its own, so its writer can recognise it. Sending the same write again is harmless: both
 * expect the same version and at most one of them is applied.
 */
@NullMarked
package io.millrace.coordination.ledger;

import org.jspecify.annotations.NullMarked;
