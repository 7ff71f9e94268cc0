/**
 * Consumption: from the messages of a consumer group to blocks committed exactly once.
 *
 * <h2>Terms</h2>
 * <i>open block</i>: the block being filled. <i>block in flight</i>: the one before it, being transformed, written and
 * committed. <i>ledger</i>: the durable next offset of a topic partition, with counters; its version is the fence.
 *
 * <h2>Threads</h2>
 * Each consumer has two: {@code kafka-<db>.<table>-<i>} polls, decodes and decides; {@code kafka-<db>.<table>-<i>-commit} takes
 * one block at a time through the sink. Nothing is shared but the hand-over of that block and of its result.
 * An {@linkplain io.millrace.ingest.source.RecordSource#isResting idle} consumer has neither: it waits on a virtual thread.
 * On a node with a pool, both give their bulk work to it and wait: slices of a run ({@code DecodeAhead}), slices of a view's block, and the
 * columns of a part. The pool decides nothing. Whatever is unusual in a slice, the consumer's thread meets again by itself.
 *
 * <h2>Steps</h2>
 * These number the consumer's loop, and are cited as {@code consume.N}, like their failpoints. A "step of the commit" has the number that
 * {@link io.millrace.coordination.commit} gives it.
 * <pre>
 * 1 assigned      pause; find the ledger of our Kafka cluster; take it (owner = me, epoch + 1); seek to its next offset; resume
 *                 (step 0 of the commit)
 * 2 poll          messages of a topic partition in order ({@link io.millrace.ingest.fetch}); an offset below the expected one is a duplicate and passed over
 * 3 decode        straight into the open block; a message gives all its rows or none
 * 4 close         by rows, bytes, or age, or early ({@code EarlyFlush}); at a message's end
 * 5 hand over     when the block in flight is done; otherwise pause and keep polling
 * 6 prepare       the sink runs views and writes parts (step 1 of the commit)
 * 7 commit        the sink's one multi: targets and ledgers, each ledger expecting the version of the write before
 *                 (steps 2 to 4 of the commit; the multi is step 3)
 * 8 copy offset   the group's committed offset, for lag tools; its metadata carries the ledger's epoch (step 5 of the commit)
 * </pre>
 *
 * <h2>Steps of a revocation</h2>
 * 1. Commit what was read, if that takes no longer than a deadline, else drop it. 2. Forget the topic partition.
 *
 * <h2>Failpoints</h2>
 * {@link io.millrace.ingest.consume.ConsumerFailpoints}. Decoding and cutting change memory alone and have none, nor has the
 * second step of a revocation. Inside consume.6 are those of insert.1, and inside consume.7 those of commit.3.
 *
 * <h2>Guarantees</h2>
 * Every message enters every target of the views exactly once, whatever fails: a block that is not committed is read again
 * from the ledger's offset, and one that is committed has moved the ledger in the same transaction. In every commit
 * consumed = inserted + filtered + skipped + dead-lettered + gap + repeated.
 *
 * <h2>When it fails</h2>
 * <ul>
 * <li>A message cannot be parsed: what is before it commits, its topic partition waits at it, the others go on.</li>
 * <li>A view fails on a value: both blocks are dropped and read again at once, now with a copy of each message (a <i>trace</i>). The sink
 * finds the messages. Those that are skipped or become dead letters are counted so in the commit. If one stops its view, the blocks are
 * read once more, and its topic partition waits at it. None of this is durable: the next owner finds the same messages.</li>
 * <li>A view fails otherwise: both blocks are dropped, all topic partitions are sought back to their ledgers and paused for a while;
 * the consumer stays in its group.</li>
 * <li>The commit cannot be sent: the block is kept and sent again.</li>
 * <li>Kafka does not say whether the topics are still those that the ledgers count for: the block is kept and asked again before
 * the commit. A topic that was created again is read from its beginning; what was read last may be of either topic and is dropped. The same
 * happens when the topic is missing for a while, since its id can no longer be checked. The others are read again from their ledgers.</li>
 * <li>A topic delivers no messages: its id is asked for from time to time, since a topic that was created again may have exactly as many
 * messages as were read of the one before.</li>
 * <li>Fenced: the block is dropped; the ledgers that another owner took are left alone, and are taken again only after a pause if the group
 * still says that they are ours; the others are read again.</li>
 * <li>Revoked: both blocks are committed if that takes no longer than a deadline, else dropped.</li>
 * <li>The client hangs or dies: a new one is made; whatever the old one still does is fenced.</li>
 * </ul>
 *
 * <h2>After a crash</h2>
 * Step 0 of the commit finds the ledger where the last multi left it.
 */
@NullMarked
package io.millrace.ingest.consume;

import org.jspecify.annotations.NullMarked;
