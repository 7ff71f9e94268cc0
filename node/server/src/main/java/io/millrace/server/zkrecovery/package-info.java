/**
 * Rebuilds ZooKeeper from the disks of the nodes, or moves the cluster to another one. {@code storage.zkrecovery} plans the logs and ledgers,
 * and writes the tree.
 *
 * <h2>Terms</h2>
 * <i>leader</i>: the node that has the command. <i>member</i>: a node that takes part, the leader too. <i>left out</i>: a node of the
 * cluster that does not. <i>witness</i>: what an outdated ZooKeeper still has. To <i>adopt</i>: to make a disk fit the new tree, and take
 * its id.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/id                                     ClusterRoot: the id, or that the tree is being rebuilt, or has moved
 * /cluster/rebuilds/{former id}                   Succession
 * /cluster/rebuilds/{former id}/{table}/{path}    LogOrigin
 * /probe-{random}                                 ephemeral: shows that all members reach the same ZooKeeper
 * {data directory}/zookeeper-saved/{name}.txt     SavedTree, on the leader; never deleted
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The leader calls all nodes at their {@code RescueAcceptor}, gets their reports, and plans. Nearly all refusals come here. A node
 * of an older release does not serve these calls, and counts as one that does not answer.</li>
 * <li>It puts the members into rescue mode, in the order of their names. Each obeys one leader while its call lasts. The leader gathers
 * until the disks stand still, and plans again.</li>
 * <li>It saves the old tree to a file. In a move it first marks the old tree as moved.</li>
 * <li>It marks the tree as being rebuilt, and waits until no other node has a session.</li>
 * <li>It deletes the tree.</li>
 * <li>It writes the new one.</li>
 * <li>It writes the new id.</li>
 * <li>Each node starts again, when it is told or when it sees the id. Before it raises its fence it adopts the tree: replicas, catalog,
 * and last the id.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * No node writes to the new tree before it has adopted it: a new connection is checked against the id, step 4 has waited for the old ones
 * to end, and the fence of a node that is left out has a version that the node has never had. No disk changes before step 8, and adoption
 * deletes no part of a living table that the cluster may lack without detaching it.
 *
 * <h2>After a crash</h2>
 * Before step 7 the command is repeated, on any member. The mark of step 4 names the file with the witness. After step 7 nobody has to do
 * anything: adoption is repeated at each start until the id is stored.
 */
@NullMarked
package io.millrace.server.zkrecovery;

import org.jspecify.annotations.NullMarked;
