/**
 * Calls between nodes: everything that crosses shards travels in them. This package knows no socket; {@code storage.transfer}
 * carries calls between processes.
 *
 * <h2>Terms</h2> The <i>caller</i> opens a <i>call</i> to a <i>service</i> of the <i>callee</i>, whose <i>handler</i> runs on a thread of
 * its own. Both sides send <i>messages</i>. A <i>gate</i> keeps calls waiting while the callee must not serve them.
 *
 * <p>A feature declares a {@link Service} with the codecs of its messages. {@link Service#askAll} puts one question to many nodes, and a
 * {@link FanOut} holds a longer exchange with them.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The caller sends its name, the service, how far it has applied the DDL log, and how long it will wait. Messages may follow at once.
 * <li>The callee waits until it has applied the DDL log as far and its gates are open. If that takes too long, it refuses the call.
 * <li>The handler runs. A side may begin a message while less than a window of its bytes is unread; the reader reports what it has taken.
 * <li>Either side ends the call. The callee does so when the handler returns, and passes on what the handler threw.
 * </ol>
 *
 * <h2>Guarantees</h2> Messages arrive whole, once and in order, and before the end of the call. Each side buffers at most a window and one
 * message. Calls share no queue, thread or connection, so none waits for another: a call beyond the limit of its service is refused at
 * once. A refused call has not reached its handler.
 *
 * <h2>After a crash</h2> Nothing is durable. The other side's call breaks; what the handler had done by then is for the service to find out.
 */
@NullMarked
package io.millrace.storage.call;

import org.jspecify.annotations.NullMarked;
