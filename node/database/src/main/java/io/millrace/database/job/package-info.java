/**
 * Jobs that give a new materialized view the rows that its source already has, each exactly once, while inserts go on.
 *
 * <h2>Terms</h2>
 * A job reads each log of its source in <i>rounds</i>. Its <i>cursor</i> says how far. A <i>batch</i> is the rows of one commit. The
 * <i>cut</i> is the transaction from which on inserts run the view. The <i>freeze</i> keeps rows out of the source just before it.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/jobs/&lt;view's uuid&gt;   persistent   job/1: the statement's terms, the logs that have a cursor, and how it ended
 * &lt;source&gt;/log                   the head's {@link io.millrace.coordination.table.JobMarks}
 * /leases/job-&lt;uuid&gt;-&lt;log&gt;       ephemeral    the replica that reads this log. It only saves work
 * </pre>
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Log the view as filling, and create the job, in one transaction. Inserts do not run a filling view.</li>
 * <li>Begin a round: stop all merges above the cursor, read the end of the log, and let merges above that go on.</li>
 * <li>Run the view over a batch of the round's parts, and commit its rows together with the cursor. Repeat from step 2 after the last.</li>
 * <li>When a round was short in every log, freeze all of them in one transaction. Each gets one more round.</li>
 * <li>The cut: log that the view is filled, end the job, remove cursors and freeze, and demand the new catalog of all writers.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Every commit to the source checks its log head. So a block is committed either before the freeze, and a round reads it, or after the cut,
 * and has gone through the view. Merges, drops and moves check the head too, and never mix rows that were read with others. Every write of a
 * job expects the version of the head that its decision was based on, so a batch is committed once, whoever holds the lease.
 *
 * <p>The view gets all history before its first live row. So history ranks first wherever the later row wins, also in a topic.
 *
 * <h2>After a crash</h2>
 * Another replica takes the lease and goes on from the cursor. Writers end a freeze that lasts too long, and the job goes back to step 2.
 * If ZooKeeper was rebuilt, the job is missing, and fails. Any node drops a filling view whose job has ended, and ends a job whose view is
 * gone.
 *
 * <h2>Failpoints</h2>
 * {@link io.millrace.database.job.JobFailpoints}.
 */
@NullMarked
package io.millrace.database.job;

import org.jspecify.annotations.NullMarked;
