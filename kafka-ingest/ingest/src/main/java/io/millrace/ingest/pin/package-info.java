/**
 * Keeps a topic partition with its shard.
 *
 * <h2>Terms</h2>
 * A table is <i>pinned</i> if its views need all messages of a topic partition in one shard. The <i>home</i> of a topic partition is
 * the shard in its ledger. A ledger that has had messages and names no shard is at home with its owner's node, or else in the shard
 * with the number 1. One without messages, or of a shard that has left the cluster, has no home. A topic partition that no member may read is
 * <i>parked</i>: a member gets it, does not take its ledger, and says why. So the group never looks incomplete.
 *
 * <h2>Layout</h2>
 * The field {@code shard} of a ledger, and {@code kafka-member/1} in a member's subscription for the assignor {@code millrace-shards}.
 * A cluster of one shard writes neither.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Each member sends its {@link io.millrace.ingest.pin.MemberTerms}. The leader reads the ledgers and assigns by both, so its own shard
 * and catalog do not matter. A member whose terms change joins again.
 * <li>A pinned consumer takes a ledger only if the state that it replaces has no other home, and records its shard if there have been
 * messages. If it is refused although the home has a live node, it asks for one rebalance.
 * <li>After the views have run, the commit checks the rule again, and records the shard with the first message.
 * </ol>
 * A consumer that is not pinned reads anywhere, and leaves the ledger's shard as it is: a view may be detached only for a moment.
 *
 * <h2>Guarantees</h2>
 * No block of a pinned table is committed outside its home. Steps 2 and 3 expect the version of the state that they have checked, so this
 * holds whatever the assignor does.
 *
 * <h2>After a crash</h2>
 * The shard is written with the ledger; nothing else is durable.
 */
@NullMarked
package io.millrace.ingest.pin;

import org.jspecify.annotations.NullMarked;
