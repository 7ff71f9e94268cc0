/**
 * Makes backups at fixed times, and deletes those that have expired.
 *
 * <h2>Terms</h2>
 * Time is divided into <i>slots</i> of equal length. The <i>runner</i> holds the lease {@code backup-schedule}, for which the nodes
 * contend that have a schedule in their configuration. The <i>state</i> lists the backups that the schedule has made or begun.
 *
 * <h2>Layout</h2>
 * <pre>
 * /cluster/backups/schedule   persistent   backup-schedule/1: the state, and the last failure
 * </pre>
 *
 * <h2>Steps</h2>
 * 1. If the present slot has no good backup, the runner notes an attempt in the state: of the unfinished backup, or of a new one with a
 * name that nobody else would choose. 2. It runs BACKUP. 3. It notes the outcome. 4. An expired backup is dropped, and then struck from the
 * state: by the runner if it is in S3, otherwise by the node whose directory has it.
 *
 * <h2>Guarantees</h2>
 * Only what the state lists is ever deleted, and never the latest good backup. The state is written by its version, so of two nodes that
 * believe to hold the lease one does step 2. However many slots were missed, one backup catches up.
 *
 * <h2>After a crash</h2>
 * After 1, the next runner resumes the backup; if that lies in another node's directory, it begins a new one, and the unfinished one
 * expires. After 2, BACKUP answers that the backup exists; if it is finished, that counts as success. Step 4 is repeated.
 */
@NullMarked
package io.millrace.backup.schedule;

import org.jspecify.annotations.NullMarked;
