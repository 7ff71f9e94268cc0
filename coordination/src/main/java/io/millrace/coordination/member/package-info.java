/**
 * The nodes of the cluster.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/id      persistent   cluster/1: random id of the cluster; cluster/2: the same, and levels up to 6 are locked out;
 *                                cluster/3: the same, and levels up to 8 are locked out
 * /cluster/secret  persistent   secret/1: fingerprints of the secrets of the node that started last
 * /nodes/&lt;node&gt;    ephemeral    node/1: addresses, release, format level, macros, installation and instance id
 * </pre>
 *
 * <h2>Upgrades</h2>
 * A release's format level says what it can read; releases that report none have level 1. What the previous release cannot read is written
 * only once every node is upgraded ({@link io.millrace.coordination.member.ClusterLevel}). Until then a node can be downgraded.
 * <p>
 * Nothing waits for nodes of lower levels, so they must never run again ({@link io.millrace.coordination.member.RetiredLevels}).
 * A node that starts does this before it raises its fence:
 * <ol>
 * <li>Read the fences, then the live nodes. If a node of a retired level is live, do not start. If no fence has such a level, or the
 * cluster's id locks those levels out already, go on with the start.</li>
 * <li>One multi rewrites the cluster's id, and gives each fence of a retired level to another instance, expecting the versions that were
 * read. For levels up to 6 the id becomes {@code cluster/2}, which the previous release reads, so its nodes go on. For level 7 it becomes
 * {@code cluster/3}, which the previous release cannot read either. So in that case do not start while one of its nodes is live.</li>
 * </ol>
 * An old process that raised its fence before 2 fails its next fenced write and ends, even if it was not listed. One that raises it after
 * 2 reads the cluster's id next, and ends there.
 *
 * <h2>Guarantees</h2>
 * A live node is listed within one round of its start (the ephemeral package), a dead one until its session ends. A node
 * that starts again on the same data directory replaces its own old entry at once; a node of the same name on another
 * data directory waits until the other's session is over.
 */
@NullMarked
package io.millrace.coordination.member;

import org.jspecify.annotations.NullMarked;
