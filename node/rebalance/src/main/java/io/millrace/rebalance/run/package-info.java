/**
 * The rebalance: moves rows until each shard has its share, and empties shards that are to go. One move is the business of
 * {@code rebalance.move}; this package decides which moves to make, and sees that they are made.
 *
 * <h2>Terms</h2> The <i>rebalance</i> is what the user has asked for, and how far it is. The <i>runner</i> is the node that holds its
 * lease. A
 * <i>survey</i> is what a node has of each table. A <i>plan</i> is a pure function of the catalog, the topology, the placements and the
 * surveys. A <i>stray</i> is a row on another shard than its slot.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/rebalance   persistent  rebalance/1: the last rebalance
 * /leases/rebalance    ephemeral   contended for only while the rebalance is running
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Any node marks the shards that are to go as leaving, and writes the rebalance.
 * <li>The runner surveys the nodes and plans.
 * <li>It has the moves made one after the other, each by a replica of its source shard. The mover asks before it sends more, which limits
 * the rate, and gives up when the call breaks. Then again from step 2, until the plan is empty. If a table has to stay
 * on a leaving shard, the run also ends without the tables that keep getting rows there.
 * <li>To enforce a placement, it puts it on trial, counts the strays of all shards, and enforces it if nobody has written it meanwhile.
 * <li>To remove a shard, it marks it as sealed, which closes its outboxes. Each of its nodes then reads the topology and raises its fence,
 * so that no earlier commit can still succeed. If a further survey finds nothing there, it removes the shard from the topology, unless the
 * DDL log has grown since.
 * </ol>
 *
 * <h2>Guarantees</h2> No row depends on the rebalance or the lease: each move checks its request, and commits whole or not at all. A plan
 * that is made after some of its moves has the same end as before, so tables with the same layout keep the same layout.
 *
 * <h2>After a crash</h2> Of a mover: its move is lost, and planned again. Of the runner: its mover gives up, and the next holder of the
 * lease begins at step 2.
 */
@NullMarked
package io.millrace.rebalance.run;

import org.jspecify.annotations.NullMarked;
