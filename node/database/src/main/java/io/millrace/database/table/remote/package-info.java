/**
 * Reading on other nodes: Distributed tables, {@code cluster}, {@code clusterAllReplicas} and {@code remote}.
 *
 * <h2>Terms</h2>
 * The initiator has the client's query. It sends a <i>fragment</i>, the lower part of the plan, to one replica of each shard. A
 * replica is <i>stale</i> if it cannot show all rows that its log names.
 *
 * <h2>Layout</h2>
 * Nothing is durable. A call of the service {@code fragment} has one {@link io.millrace.database.table.remote.FragmentRequest} in two messages, and
 * {@link io.millrace.database.table.remote.FragmentReply replies}. Each message begins with its version.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The initiator calls the healthiest replica of each shard, all at once. It calls itself in the same way, without a socket.</li>
 * <li>The replica sends a request through ZooKeeper's leader. For each table it reads the placement, applies the log to its end, and
 * waits for the parts that are under way. A stale replica says so, and the initiator tries the next one.</li>
 * <li>It takes a snapshot, and reads the placement again. If rows have moved meanwhile, it goes back to step 2. Then it reports the count
 * of moves, and the shards that it knows.</li>
 * <li>If the counts differ among the shards, or there is a shard that the initiator did not know, the initiator asks all again.</li>
 * <li>The initiator holds each answer back until it is complete or fills its buffer. Until one of its rows is passed to the rest of the
 * plan, another replica can take over.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * An answer has every insert that was acknowledged before the query began, and all logs on the same side of each move. Otherwise it is
 * an error, or has a notice of what it lacks. A result that is stored is never partial.
 *
 * <h2>After a crash</h2>
 * The call breaks. A replica then cancels its fragment, and an initiator goes on with step 1 for that shard, or fails.
 */
@NullMarked
package io.millrace.database.table.remote;

import org.jspecify.annotations.NullMarked;
