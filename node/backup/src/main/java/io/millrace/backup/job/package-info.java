/**
 * A BACKUP or RESTORE as a job: its settings, its progress, and the cluster's history of jobs.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/backups/jobs        persistent   empty, or backup-jobs/1: when the last good backup of a user began
 * /cluster/backups/jobs/&lt;id&gt;   persistent   backup-job/1: a row of system.backups
 * </pre>
 *
 * <h2>Steps</h2>
 * 1. Read the parent and all jobs. Refuse an id that is taken, and a RESTORE while another runs. 2. One multi writes the parent by its
 * version, creates the job, and deletes the oldest jobs that have ended. 3. The job's node writes the progress each second. 4. It writes
 * the outcome, and tries again until ZooKeeper has it.
 *
 * <h2>Guarantees</h2>
 * Of two jobs that begin at once, one sees the other. A job that has ended never changes. The history only informs: the safety of a backup
 * or a restore does not rest on it.
 *
 * <h2>After a crash</h2>
 * Nobody writes anything. A running job whose process is no member of the cluster is read as failed. In rescue mode the node keeps its jobs
 * in memory.
 */
@NullMarked
package io.millrace.backup.job;

import org.jspecify.annotations.NullMarked;
