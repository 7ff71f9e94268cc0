/**
 * Jobs that run stored rows through a view or into another table, each exactly once, while inserts go on: POPULATE, REBUILD and REPROCESS.
 *
 * <h2>Terms</h2>
 * A job reads its source in <i>rounds</i>. Its <i>cursor</i> says how far, in a log or in a topic partition. A <i>batch</i> is the rows of
 * one commit. The <i>cut</i> divides the rows that the job brings from those that inserts bring. The <i>freeze</i> keeps rows out of a log
 * just before it. A <i>shadow</i> is the hidden table that a job fills instead of a table that readers see.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/jobs/&lt;id&gt;         persistent   job/1: the terms, the logs that have a cursor, the cursors in topics, and how it ended
 * &lt;table&gt;/log                the head's {@link io.millrace.coordination.table.JobMarks}
 * /leases/job-&lt;id&gt;-&lt;place&gt;   ephemeral    the node that works in this log or shard. It only saves work
 * </pre>
 * The catalog has the filling view of a POPULATE, and the {@link io.millrace.catalog.definition.ShadowJob} of the others.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Log the filling view or the shadows, and create the job, in one transaction. Inserts run neither.</li>
 * <li>Begin a round: stop all merges above the cursor, read the end of the log, and let merges above that go on. In a topic, a round ends
 * at the ledger.</li>
 * <li>Write a few batches of the round at once, and commit the rows of each together with the cursor, in their order. Repeat from step 2 after
 * the last. A rebuild compares the table with its shadow once, between two rounds.</li>
 * <li>When a round was short in every log, freeze all of them in one transaction. Each gets one more round. The consumers of a topic are
 * asked to hold instead.</li>
 * <li>The cut, in one transaction: log that the view is filled or that table and shadow are swapped, end the job, remove cursors and
 * freeze, and demand the new catalog of all writers. From a topic, it writes every ledger at the version that equals its cursor.</li>
 * </ol>
 * After the swap, inserts feed the former table too. A rollback is steps 4 and 5 again, without a round. An insert with a value that the
 * former table cannot hold marks its cursor as broken first, and that forbids the rollback. A POPULATE that ends without its cut empties
 * the logs whose heads still name it as their only writer.
 *
 * <p>A node may apply a swap long after it was rolled back. So its queries read the swapped table only once it has reached the end of the
 * DDL log, and has the parts that the table's log has then. A query that waits for this fails if the table is hidden again. The targets of a
 * POPULATE wait in the same way when it has ended, since a replica may lack the history, or still have that of a cancelled job.
 *
 * <p>The view of REPROCESS is live, so its cut comes first: freeze the targets and reserve block numbers in them, read where they and the
 * source end, and give each a cursor there.
 * One round fills the shadows. All shards compare, and one transaction <i>seals</i> the job. Then copies of the shadows' table
 * partitions replace the parts up to the cursors, in all shards at once.
 *
 * <h2>Guarantees</h2>
 * Every commit to a table checks its log head, and every commit from a topic its ledgers. So a block is committed either before the cut,
 * and a round reads it, or after it, under the new catalog. Merges, drops, mutations and moves check the head too, and never mix rows of
 * both sides. Every write of a job expects the version of the znode that its decision was based on, so a batch is committed once, whoever
 * holds the lease. A shard that comes after the cut has no marks, so a writer also checks the head in its own shard.
 *
 * <p>History ranks before the first live row. So the later row wins where it should, also in a topic.
 *
 * <h2>After a crash</h2>
 * Another replica takes the lease and goes on from the cursor. Writers end a freeze that lasts too long, and the job goes back to step 2.
 * If ZooKeeper was rebuilt, the job is missing, and fails. Any node drops the filling view or the shadows of a job that has ended, and ends
 * a job that has lost them.
 *
 * <h2>Failpoints</h2>
 * {@link io.millrace.database.job.JobFailpoints}.
 */
@NullMarked
package io.millrace.database.job;

import org.jspecify.annotations.NullMarked;
