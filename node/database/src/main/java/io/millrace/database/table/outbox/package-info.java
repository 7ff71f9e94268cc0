/**
 * What all outboxes have in common: rows that must leave the cluster exactly once are committed like those of any table, and sent
 * afterwards. The steps of sending belong to the destination: {@code table.outbox.topic} for Kafka, {@code lake.table} for Iceberg.
 *
 * <h2>Terms</h2>
 * <i>outbox</i>: a hidden replicated table, one for each shard and each table that has a <i>destination</i>. Its parts are committed
 * together with the other parts and the ledgers of a block, and are never merged. <i>sender</i>: the node
 * with the outbox's lease. <i>progress</i>: the last part that has arrived, which the destination stores in one step with the rows.
 * Parts are sent when they have reached an age or a size, or when a statement that waits for them requests a flush.
 *
 * <h2>Layout</h2>
 * <pre>
 * /tables/{outbox id}/{shard}          an ordinary table
 * /tables/{outbox id}/{shard}/schema   the sender id, under which the destination has the progress; random, so that a new log never meets
 *                                      an old progress
 * /tables/{outbox id}/{shard}/schema/sending
 *                                      sending/1, the <i>note</i>: which parts a topic may have got, and which may be sent again
 * /tables/{outbox id}/{shard}/urged    a flush is requested up to this log index; only where parts are batched
 * /leases/{sender id}                  the sender
 * space "outboxes" in the store        outbox id -> 1, for each replica on this node
 * </pre>
 *
 * <h2>Guarantees</h2>
 * Parts are sent in log order, and are dropped only when the progress has passed them. Correctness does not depend on the lease: it only
 * keeps senders from spoiling each other's work. What an insert or a round of the sender costs here does not depend on the number of
 * waiting parts. In the store it does, so consumers make fewer blocks for a lake that has a backlog.
 *
 * <p>A table is dropped or replaced only by a transaction that proves its outboxes empty; see
 * {@link io.millrace.database.table.outbox.OutboxFreeze}.
 *
 * <h2>After a crash</h2>
 * Any node goes on from the progress. One that is beyond the log, or names a part with another lineage, dates from before ZooKeeper
 * was recovered. The waiting parts may then have arrived or not, so they are sent only if {@code SYSTEM FLUSH OUTBOX} allows duplicates.
 * RESTORE gives a table a new UUID, and so its outbox a new log and sender id: all restored parts are sent.
 */
@NullMarked
package io.millrace.database.table.outbox;

import org.jspecify.annotations.NullMarked;
