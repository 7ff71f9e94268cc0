/**
 * A BACKUP or RESTORE as an operation: its settings, its progress, and the cluster's history of operations. Znodes, the admin RPC and
 * messages to users say "job" for an operation, because those names are released.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/backups/jobs        persistent   empty, or backup-jobs/1: when the last good backup of a user began
 * /cluster/backups/jobs/&lt;id&gt;   persistent   backup-job/1: a row of system.backups
 * </pre>
 *
 * <h2>Steps</h2>
 * 1. Read the parent and all operations. Refuse an id that is taken, and a RESTORE while another runs. 2. One multi writes the parent by its
 * version, creates the operation, and deletes the oldest operations that have ended. 3. The operation's node writes the progress each
 * second. 4. It writes the outcome, and tries again until ZooKeeper has it.
 *
 * <h2>Guarantees</h2>
 * Of two operations that begin at once, one sees the other. An operation that has ended never changes. The history only informs: the safety
 * of a backup or a restore does not rest on it.
 *
 * <h2>After a crash</h2>
 * Nobody writes anything. A running operation whose process is no member of the cluster is read as failed. In rescue mode the node keeps
 * its operations in memory.
 */
@NullMarked
package io.millrace.backup.operation;

import org.jspecify.annotations.NullMarked;
