/**
 * ON CLUSTER statements that change the rows of all shards, stopped ones too.
 *
 * <h2>Terms</h2>
 * A statement is logged with the shards of that moment. In each shard it makes its <i>changes</i> in sequence, and then has <i>follow-up
 * work</i>: waiting, or long idempotent work. It is pending until its changes are made. A <i>claim</i> is the version of the queue entry
 * that names the replica at work. The <i>backlog</i> of a node is what was pending when it started, or reconnected to ZooKeeper.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/orders                            persistent   empty; its version is the number of the newest statement
 * /cluster/orders/log/&lt;n&gt;                    persistent   order/1
 * /cluster/orders/log/&lt;n&gt;/&lt;shard&gt;            persistent   order-progress/1: next change, its log index, result
 * /cluster/orders/queues/&lt;shard&gt;/&lt;n&gt;         persistent   pending; the instance id of the claim, or empty
 * /cluster/orders/queues/&lt;shard&gt;/&lt;n&gt;-rest    persistent   the same, once the changes are made
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The initiator logs the statement and its queue entries in one fenced write. For a statement that changes rows, this fails if the
 * DDL log has grown since the initiator checked it.</li>
 * <li>A replica that has applied the DDL log as far as the initiator had claims the first pending statement of its shard, unless a live
 * process has claimed it. Then it reads the progress.</li>
 * <li>It makes the changes that are left. Each transaction of a change checks the claim and writes the progress ({@link ClusterTask}).</li>
 * <li>It renames the queue entry. Now the next statement, later DDL and moves may go on.</li>
 * <li>It does the follow-up work on another thread, writes the result and deletes the entry. A failure in 3 ends the same way.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A change takes effect once: a replica that claims the statement fences the previous one, and reads what that one has committed. A change
 * of several transactions keeps the log index up to which it takes rows, so resuming it spares later rows. A shard applies no DDL statement
 * that the initiator of its first pending statement did not know. So all shards change rows with the tables, users and grants that the
 * initiator checked last. A node with a backlog takes no rows, and gives other nodes none of its MergeTree tables. They can still read its
 * system tables. A node may not know yet that it has a backlog, so each commit of an INSERT or a consumer checks that no statement was
 * logged since the shard's queue was last seen empty. If one was, the commit goes on only when the node has no backlog in its session.
 * The only shard of a cluster checks that too, because a second one may have joined while its node stood still.
 *
 * <h2>After a crash</h2>
 * Any replica of the shard starts again at step 2, or at step 5. So does the same node after an unknown outcome.
 */
@NullMarked
package io.millrace.coordination.oncluster;

import org.jspecify.annotations.NullMarked;
