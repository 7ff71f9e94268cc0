/**
 * Jobs run the stored rows of a table or topic through a view, or into another table, each row exactly once and while inserts go on. There
 * are three kinds: POPULATE, REBUILD TABLE and REPROCESS VIEW.
 *
 * <h2>Terms</h2>
 * A job reads its source in {@linkplain io.millrace.database.round <i>rounds</i>}. Its <i>cursor</i> says how far it has got, in the log of a
 * table or in a topic partition. A <i>batch</i> is the rows of one commit. The <i>cutover</i> is the transaction that divides the rows which
 * the job brings from those which inserts bring. Just before it, a <i>freeze</i> keeps new rows out of the source's logs, or a <i>hold</i>
 * keeps the consumers of a Kafka table from fetching. A <i>shadow</i> is the hidden table that a job fills instead of a table that readers see.
 * After the cutover of a rebuild, the hidden table is the old one, and is called the <i>former table</i>.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/jobs/&lt;id&gt;         persistent   job/1: the terms, the logs that have a cursor, the cursors in topics, and how the job ended
 * &lt;table&gt;/log                persistent   the head of the log, with its {@link io.millrace.coordination.table.JobMarks}
 * /leases/job-&lt;id&gt;-&lt;place&gt;   ephemeral    the node that works in this log or shard. It only keeps others from doing the same work
 * </pre>
 * The catalog has the view of a POPULATE, marked as filling, and a {@link io.millrace.catalog.definition.ShadowJob} for each other job.
 *
 * <p>The job as a whole is in one {@link io.millrace.jobs.state.JobPhase}, and each of its cursors in one
 * {@link io.millrace.coordination.table.CursorPhase}. The functions in {@link io.millrace.jobs.decision} turn these into the next step, and
 * {@code JobRunner} carries that step out.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Write the filling view or the shadows to the DDL log, and create the job, in one transaction. Inserts feed neither of them yet.</li>
 * <li>Begin a round: stop all merges above the cursor, read the end of the log, and let merges above that end go on. In a topic partition, a
 * round ends at the consumer's ledger.</li>
 * <li>Write a few batches of the round at once, and commit the rows of each together with the cursor, in their order. After the last batch,
 * go back to step 2. A rebuild compares the table with its shadow once in each shard, between two rounds.</li>
 * <li>When a round was short in every log, freeze all logs in one transaction, and read one more round in each. If the source is a Kafka
 * table, ask its consumers to hold instead.</li>
 * <li>Make the cutover in one transaction. It writes to the DDL log that the view is filled or that table and shadow are swapped, ends the job,
 * removes the cursors and the freeze, and demands the new catalog of all writers. If the source is a Kafka table, it writes every ledger, at the
 * version that equals the job's cursor.</li>
 * </ol>
 * After the cutover of a rebuild, inserts feed the former table too. A rollback is steps 4 and 5 again, without a round. An insert with a value
 * that the former table cannot hold first records in that table's cursor that the rollback is lost. A POPULATE that ends without its cutover
 * empties the logs whose heads still name it as their only writer.
 *
 * <p>A node may apply a swap long after it was rolled back. So the node's queries read the swapped table only once the node has reached the end
 * of the DDL log, and has the parts that the table's log has then. A query that waits for this fails if the table is hidden again. The targets of
 * a POPULATE wait in the same way when it has ended, since a replica may lack the job's rows, or still have those of a cancelled job.
 *
 * <p>The view of a REPROCESS is live already, so that job divides old rows from new ones first. It freezes the targets and reserves block
 * numbers in them, reads where they and the source end, and gives each a cursor there. One round then fills the shadows. All shards compare the
 * targets with their shadows, and one transaction <i>seals</i> the job. After that, copies of the shadows' table partitions replace the parts up
 * to the cursors, in all shards at once.
 *
 * <h2>Guarantees</h2>
 * Every commit to a table checks the head of its log, and every commit from a topic checks its ledgers. So a block is committed either before
 * the cutover, and a round reads it, or after the cutover, under the new catalog. Merges, drops, mutations and moves check the head too, and
 * never mix rows from both sides of a cursor. Every write of a job expects the version of the znode that its decision was based on, so a batch is
 * committed once, whoever holds the lease. A shard that is added after the cutover has no marks, so a writer also checks the head in its own shard.
 *
 * <p>All rows that a job writes rank before the first row that an insert writes after it. So the later version of a key wins where it should, also
 * in a topic.
 *
 * <h2>After a crash</h2>
 * Another replica takes the lease, and goes on from the cursor. Writers end a freeze that lasts too long, and the job goes back to step 2. If
 * ZooKeeper was recovered from the nodes' disks, the job's record is missing, and the job fails. Any node drops the filling view or the shadows
 * of a job that has ended, and cancels a job that has lost them.
 *
 * <h2>Failpoints</h2>
 * See {@link io.millrace.jobs.runner.JobFailpoints}.
 */
@NullMarked
package io.millrace.jobs;

import org.jspecify.annotations.NullMarked;
