/**
 * The process: reads the configuration, creates the components of a node, wires them, starts and stops them in order.
 *
 * <h2>Start</h2>
 *
 * <pre>
 * 1. Lock and open the data directory; read or make the installation id.
 * 2. Open HTTP: /ping answers; statements wait until the node is ready.
 * 3. ZooKeeper: start one inside if none is configured; connect; raise this node's fence. Waits as long as it takes, and says so.
 * 4. Open transfer and admin ports; register the node.
 * 5. Open the tables of the stored catalog; follow the DDL log. The node is ready.
 * </pre>
 *
 * {@code NodeServer} does steps 1 and 2, and {@code NodeWiring} the others: it joins the cluster ({@code ClusterWiring}), starts storage
 * and replication ({@code StorageWiring}), opens the catalog and the tables ({@code TableWiring}), and serves statements.
 * The broker is never waited for. Shutdown runs in reverse order. After a recovery of ZooKeeper, {@code NodeRuns} stops and
 * repeats steps 3 to 5.
 *
 * <h2>Failpoints</h2> {@link io.millrace.server.failpoint.StartFailpoints}. Steps 1 and 2 write nothing that others see; 2 has nothing
 * durable at all.
 *
 * <h2>After a crash</h2> Every step is repeated at the next start; what each left behind is described in its own package.
 */
@NullMarked
package io.millrace.server.main;

import org.jspecify.annotations.NullMarked;
