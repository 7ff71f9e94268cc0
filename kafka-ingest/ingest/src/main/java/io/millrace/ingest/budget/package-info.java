/**
 * The memory of a node's Kafka consumers.
 *
 * <h2>Terms</h2>
 * <i>limit</i>: what all consumers may hold now; between the floor and the ceiling, depending on what statements use. <i>share</i>: the
 * limit divided among the busy consumers. <i>grant</i> ({@code turn} in the code): what a waiting consumer gets; a sixth of the limit, the
 * least with which it works well. <i>reservation</i> ({@code room}): what a consumer holds for one use: fetch responses, an unpacked batch,
 * or a block with its copies and what views make of it.
 *
 * <h2>Steps</h2>
 * <pre>
 * 1 grow       before it allocates, a consumer asks for a larger reservation; it gets one up to its share, unless another consumer waits
 * 2 refused    it closes its block early, or leaves a response in the socket; if it cannot go on at all, it is short
 * 3 give back  a consumer that is short commits its block, forgets what it has fetched, and then holds nothing
 * 4 wait       in a queue, still polling for its group; the consumers that hold most must give back (3) when their grant ends
 * 5 grant      the head of the queue gets a grant, or more if one response, batch or message needs more
 * </pre>
 *
 * <h2>Guarantees</h2>
 * No consumer waits while holding memory, so waiters cannot block each other. The queue is served in order, so none starves; a waiter whose
 * thread hangs loses its place. If no memory is given back, or one message needs more than the limit, the head of the queue exceeds the
 * limit; only one consumer does at a time. Nothing here is durable, and what is forgotten is read again from Kafka.
 */
@NullMarked
package io.millrace.ingest.budget;

import org.jspecify.annotations.NullMarked;
