/**
 * Recovers ZooKeeper from the disks of the nodes, or moves the cluster to another one. {@code storage.zkrecovery} plans the logs and
 * ledgers, and writes the tree.
 *
 * <h2>Terms</h2>
 * <i>leader</i>: the node that runs the command. <i>member</i>: a node that takes part, including the leader. <i>left out</i>: a node of
 * the cluster that does not. <i>old tree</i>: the znodes that an outdated ZooKeeper still has. A node <i>adopts</i> the new tree by making
 * its disk consistent with it and storing the new cluster id.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/id                                     ClusterRoot: the id, or that the tree is being recovered, or has moved
 * /cluster/rebuilds/{former id}                   ClusterSuccessor
 * /cluster/rebuilds/{former id}/{table}/{path}    LogOrigin
 * /probe-{random}                                 ephemeral: shows that all members reach the same ZooKeeper
 * {data directory}/zookeeper-saved/{name}.txt     SavedTree, on the leader; never deleted
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The leader calls all nodes at their {@code RescueAcceptor}, gets their reports, and plans. Nearly all refusals happen in this step. A
 * node of an older release does not serve these calls, and counts as one that does not answer.</li>
 * <li>It puts the members into rescue mode, in the order of their names. Each follows only one leader while its call lasts. The leader
 * collects reports until the disks stop changing, and plans again.</li>
 * <li>It saves the old tree to a file. In a move it first marks the old tree as moved.</li>
 * <li>It marks the tree as being recovered, and waits until no other node has a session.</li>
 * <li>It deletes the tree.</li>
 * <li>It writes the new one.</li>
 * <li>It writes the new id.</li>
 * <li>Each node restarts, when the leader asks it to or when it sees the id. Before it raises its fence it adopts the tree: replicas,
 * catalog, and last the id.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * No node writes to the new tree before it has adopted it: a new connection is checked against the id, step 4 has waited for the old ones
 * to end, and the fence of a node that is left out has a version that the node has never had. No disk changes before step 8, and adoption
 * deletes no part of an existing table that the cluster may lack without detaching it.
 *
 * <h2>After a crash</h2>
 * Before step 7 the command is repeated, on any member. The mark of step 4 names the file with the old tree. After step 7 the operator has
 * nothing to do: adoption is repeated at each start until the id is stored.
 */
@NullMarked
package io.millrace.server.zkrecovery;

import org.jspecify.annotations.NullMarked;
