/**
 * Statements that change the rows of all shards, stopped ones too.
 *
 * <h2>Terms</h2>
 * An <i>order</i> is such a statement with the shards of its moment. In each shard it has <i>changes</i>, which are made one after the
 * other, and then a <i>rest</i>: waiting, or long work that is harmless to repeat. The order is <i>due</i> until its changes are made.
 * A <i>claim</i> is the version of the queue entry that names the replica at work. The <i>backlog</i> of a node is what was due when it
 * started, or came back to ZooKeeper.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/orders                            persistent   empty; its version is the number of the newest order
 * /cluster/orders/log/&lt;n&gt;                    persistent   order/1
 * /cluster/orders/log/&lt;n&gt;/&lt;shard&gt;            persistent   order-progress/1: next change, its log index, result
 * /cluster/orders/queues/&lt;shard&gt;/&lt;n&gt;         persistent   due; the instance id of the claim, or empty
 * /cluster/orders/queues/&lt;shard&gt;/&lt;n&gt;-rest    persistent   the same, once the changes are made
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The initiator logs the order and its queue entries in one fenced write. For a statement that changes rows, this fails if the
 * DDL log has grown since the initiator checked it.</li>
 * <li>A replica that has applied the DDL log as far as the initiator had claims the first due order of its shard, unless a live process
 * has. Then it reads the progress.</li>
 * <li>It makes the changes that are left. Each transaction of a change checks the claim and writes the progress ({@link ClusterTask}).</li>
 * <li>It renames the queue entry. Now the next order, later DDL and moves may go on.</li>
 * <li>It does the rest on another thread, then writes the result and deletes the entry. A failure in 3 ends the order in the same way.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A change takes effect once: whoever claims the order fences the one before, and reads what that one has committed. A change of several
 * transactions keeps the log index up to which it takes rows, so going on with it spares later rows. A shard applies no DDL statement
 * that the initiator of its first due order did not know. So all shards change rows with the tables, users and grants that the
 * initiator checked last. A node with a backlog takes no rows, and gives other nodes none of its MergeTree tables. They can still read its
 * system tables.
 *
 * <h2>After a crash</h2>
 * Any replica of the shard starts again at step 2, or at step 5. So does the same node after an unknown outcome.
 */
@NullMarked
package io.millrace.coordination.oncluster;

import org.jspecify.annotations.NullMarked;
