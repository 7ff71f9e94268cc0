/**
 * Membership in a classic consumer group, over shared connections.
 *
 * <p>Kafka's own consumer needs a thread and several connections for each member, and wakes ten times a second. A member here is a virtual
 * thread that wakes once for each heartbeat. Its requests and assignors are those of Kafka's library, so both kinds can share a group.
 *
 * <h2>A rebalance</h2>
 * A member joins at its start, when a heartbeat says so, and when its topics change. With an eager assignor it first revokes all its
 * topic partitions. The leader assigns, and watches the partition counts from then on. A member that has to give something up revokes it
 * and joins once more. It never joins before its consumer has handled all earlier changes; heartbeats go on meanwhile.
 * A member that returns under its name causes no rebalance, unless it finds a topic partition without an owner at its first heartbeat.
 * It makes the same check whenever its topics have grown.
 *
 * <h2>Limits</h2>
 * We write no member for the consumer protocol (KIP-848); Kafka's own consumer speaks that. The setting {@code group_member} selects
 * Kafka's consumer for the classic protocol too.
 *
 * <h2>Guarantees</h2>
 * None that exactly-once rests on. The group only spreads the work; the ledgers fence a member that is wrong about what it owns.
 */
@NullMarked
package io.millrace.ingest.group;

import org.jspecify.annotations.NullMarked;
