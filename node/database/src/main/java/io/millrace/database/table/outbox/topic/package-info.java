/**
 * Sends an {@linkplain io.millrace.database.table.outbox outbox} to the topic of its Kafka table, exactly once.
 *
 * <h2>Layout</h2>
 * <pre>
 * the parts                    the rows of PackedMessages. The outbox is created after a test transaction has worked
 * group {sender id} in Kafka   the progress, as the offset of the topic's partition 0; its metadata is that part's lineage
 * </pre>
 * The sender id is also the transactional id.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Open a producer with the transactional id. The brokers fence earlier senders and end their transactions.
 * <li>Read the progress. Then apply the log to its end. A progress beyond the log, or with another lineage, dates from before ZooKeeper was
 * recovered, and counts as none.
 * <li>Send the parts after the progress, in log order, up to the first one that is not fetched yet.
 * <li>Commit them and the new progress in one Kafka transaction.
 * <li>Drop the parts up to the progress. Go on at step 3.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A {@code read_committed} reader gets each committed message once, in log order within a topic partition. A transaction commits only if
 * nobody has run step 1 since its sender did, so the sender knows the true progress. The lease only keeps senders from fencing each other.
 * Before KIP-890, a late request of one transaction can end the producer's next one. So a producer that has lost a connection during a
 * transaction is not used again, and step 1 raises the epoch.
 *
 * <h2>After a crash</h2>
 * Any failure leads to step 1. The progress matters only between steps 4 and 5, so it may expire while the outbox is idle. If Kafka loses
 * it in between, the parts of one transaction are sent again. That is right if the topic was recreated.
 * RESTORE gives a Kafka table a new UUID, and so its outbox a new log and transactional id: all restored parts are sent.
 */
@NullMarked
package io.millrace.database.table.outbox.topic;

import org.jspecify.annotations.NullMarked;
