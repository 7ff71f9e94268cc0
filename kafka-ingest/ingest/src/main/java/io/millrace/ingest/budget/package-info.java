/**
 * The memory of a node's Kafka consumers.
 *
 * <h2>Terms</h2>
 * <i>limit</i>: what all consumers may hold now; between the floor and the ceiling, depending on what statements use. <i>share</i>: the
 * limit divided among the busy consumers. <i>turn</i>: a sixth of the limit, the least with which a consumer works well. <i>room</i>:
 * what a consumer holds for one use: answers, an unpacked batch, or a block with its copies and what views make of it.
 *
 * <h2>Steps</h2>
 * <pre>
 * 1 grow       before it allocates, a consumer asks for a larger room; it gets one up to its share, unless another consumer waits
 * 2 refused    it cuts its block early, or lets an answer wait in the socket; if it cannot go on at all, it is short
 * 3 give back  a consumer that is short commits its block, forgets what it has fetched, and then holds nothing
 * 4 wait       in line, still polling for its group; the largest holders are asked to give back (3) when their turn is over
 * 5 turn       the first in line gets a turn, or more if one answer, batch or message needs more
 * </pre>
 *
 * <h2>Guarantees</h2>
 * Nobody waits in line while holding memory, so waiters cannot block each other. The line is served in order, so none starves; a waiter
 * whose thread hangs loses its place. If
 * holders do not give back, or one message needs more than the limit, the first in line exceeds the limit; only one does at a time.
 * Nothing here is durable, and what is forgotten is read again from Kafka.
 */
@NullMarked
package io.millrace.ingest.budget;

import org.jspecify.annotations.NullMarked;
