/**
 * What each node records on its disk, so that ZooKeeper can be {@linkplain io.millrace.storage.zkrecovery recovered}.
 *
 * <h2>Terms</h2>
 * A replica's <i>log tail</i> is the entries that it has applied recently. An <i>intent</i> is a transaction that this node sent, with its
 * outcome if known. The <i>znode copy</i> holds the slowly changing znodes. The <i>floor</i> is how far each ledger was in the records
 * that were trimmed: above it, this disk has a record of every commit. Records are grouped in ten-second spans of the node's clock.
 *
 * <h2>Layout</h2>
 * In the store's space {@code journal}, which format level 6 ignores. A value is four letters, the version u8 = 1, a body and a CRC-32C.
 * <pre>
 * r/&lt;span&gt;/t/&lt;table&gt;/&lt;indexes&gt;   MJTP   entries that were applied at once, or a clone
 * r/&lt;span&gt;/i/&lt;number&gt;-&lt;instance&gt;   MJIN   an intent: log entries, ledgers, block hashes, receipts and copied znodes
 * r/&lt;span&gt;/i/&lt;number&gt;-&lt;instance&gt;/o MJOU   it was applied, at these log indexes
 * mirror                          MJMI   the znode copy: cluster id, nodes and znodes
 * floor                           MJLS   ledgers
 * seen/&lt;cluster id&gt;               MJLS   the ledgers that have moved last
 * </pre>
 * An intent without operations records that the node has discarded the journal of a fork. A {@link io.millrace.storage.journal.DiskReport},
 * MJDR, carries them to another node.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Before a fenced transaction is sent, write its intent. After it, write the outcome, or delete the intent if it was refused. Neither
 * is synced.
 * <li>Write the log tail in the batch of the applied index. That also syncs the intents before it.
 * <li>Read the znode copy at the start, every three minutes, and within seconds of a change that is not a block. Every two seconds, read some
 * ledgers for the {@link io.millrace.storage.journal.RollbackDetector}.
 * <li>Trim a span when it is ten minutes old, the znode copy is newer, and every shard has had a live node for ten minutes. Beyond 64 MiB,
 * trim the oldest in any case. Raise the floor in the same batch.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A commit costs no request to ZooKeeper and no sync. A failure to record it does not fail it. Nothing is trimmed while ZooKeeper is
 * unreachable, or is not the cluster's.
 *
 * <h2>After a crash</h2>
 * Log tails always match the applied index. After kill -9 an intent may lack its outcome. After a power failure the last intents may be
 * missing, but none whose entry this node has applied. Nothing is repaired: the planner allows for both.
 */
@NullMarked
package io.millrace.storage.journal;

import org.jspecify.annotations.NullMarked;
