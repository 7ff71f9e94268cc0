/**
 * Which node is in which shard ({@link io.millrace.coordination.shard.Topologies}), and which shard has which rows of a table
 * ({@link io.millrace.coordination.shard.Placements}).
 *
 * <h2>Terms</h2>
 * The <i>roster</i> has each node's shard, and each shard's weight and state. The <i>topology</i> is the roster together with the live
 * nodes. An <i>emptied</i> shard has given its rows to the others, and stays in the roster until its last node is dropped. A
 * <i>placement</i> gives each slot of a table's sharding key to a shard.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/topology            persistent   topology/1: the roster
 * /cluster/placements/&lt;uuid&gt;   persistent   placement/1: the placement of a table
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>A node enters itself in the roster, expecting the version that it read. A node that has tables does so before it is listed as live.
 * A new one does so when it has applied the DDL log, and before it takes a row.</li>
 * <li>Each reader corrects the roster. A node without a fence was dropped. A stopped node that is not in the roster, as after an upgrade
 * from format level 6 or below, is in the shard in which it has replicas.</li>
 * <li>Each write of the roster includes these corrections.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A shard that has taken a row is in every topology that is read afterwards, until it is emptied or its last node is dropped. A restart
 * writes nothing. When a node comes or goes, the others list the nodes and the fences, and read only the new node.
 *
 * <h2>After a crash</h2>
 * Each change is one write, and harmless to repeat. A node that ends before step 1 has taken no rows, or is found by step 2.
 */
@NullMarked
package io.millrace.coordination.shard;

import org.jspecify.annotations.NullMarked;
