/**
 * One server of a ZooKeeper ensemble that the nodes run themselves. The server is a child process of its node, so that the node's garbage
 * collections cannot stall the quorum. {@link ServerSupervisor} runs in the node, and {@link EnsembleServerMain} is the child.
 *
 * <h2>Terms</h2>
 * A server is <i>empty</i> if it has never been in step with a leader. A <i>founder</i> is an empty server that has heard from all the
 * others that they are empty too. Only founders and servers with data vote. A node is <i>new</i> if it had applied no DDL statement when it
 * started.
 *
 * <h2>Layout</h2>
 *
 * <pre>
 * zookeeper-server/lock        locked by the running child
 * zookeeper-server/seat        "2 of 3": the id, and the length of the list, that the data belongs to
 * zookeeper-server/myid        the id, for ZooKeeper
 * zookeeper-server/initialize  makes a founder; ZooKeeper replaces it by an empty snapshot
 * zookeeper-server/reserve     filler that is given up when the disk is full
 * zookeeper-server/probe       written every two seconds; the child halts if that hangs
 * zookeeper-server/version-2/  ZooKeeper's snapshots, logs and epochs; currentEpoch is -1 without a vote, and 0 for a founder
 * </pre>
 *
 * The child reads its settings from standard input, and halts when that ends. It writes status and log lines to standard output.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The child locks the directory, discards what an unfinished first catch-up has left, and starts ZooKeeper.
 * <li>A server without a vote waits for a quorum of the others, and copies the leader's snapshot. It votes from the moment at which the
 * snapshot and the leader's epoch are on its disk.
 * <li>Meanwhile it asks the others whether they are empty, on their election ports.
 * <li>If all say so, it writes {@code initialize}, and the supervisor starts it again as a founder. A majority of founders elects a leader.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A server that has lost its disk has also lost the writes that it acknowledged, so it helps to elect nobody until it has them again. An
 * empty ensemble forms only if no server has data. An answer that is outdated by step 4 does no harm: it shows that the former data was
 * gone, and the new founder has acknowledged nothing since then, like any follower that lags.
 *
 * <h2>After a crash</h2>
 * In step 2 the epoch is still -1, so step 1 discards the snapshot. In step 4 the server is a founder, or asks again.
 */
@NullMarked
package io.millrace.coordination.ensemble;

import org.jspecify.annotations.NullMarked;
