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
 * <li>Read the progress. Then apply the log to its end, and read the note. If the progress is missing or was reset, stop if the note
 * covers a waiting part. If it is beyond the log or has another lineage, it dates from before ZooKeeper was recovered: stop too. Where no
 * stop is needed or a statement has allowed duplicates, replace such a progress by one which says that nothing is sent.
 * <li>Choose the parts after the progress, in log order, up to the first one that is not fetched yet. Write the last one's index and the
 * topic's id into the note. Send them.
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
 * Any failure leads to step 1. The progress matters only between steps 3 and 5, so it may expire while the outbox is idle. It exists
 * whenever a note is written, so a note without a progress means that Kafka has lost it. Then nothing is sent until a statement decides,
 * unless the topic is another one by now. Release 0.4 neither writes nor reads notes, and sends again in that case.
 */
@NullMarked
package io.millrace.database.table.outbox.topic;

import org.jspecify.annotations.NullMarked;
