/**
 * Commits one block to several shards atomically: all of the shards get their rows, or none does.
 *
 * <h2>Terms</h2>
 * The <i>writer</i> is the node that has the rows and sends the commit. A <i>participant</i> is the one live replica of another shard that
 * prepares that shard's rows as its own parts. A participant's <i>fence token</i> is the version of its fence znode. A commit that checks
 * the token fails once the participant has raised its fence.
 *
 * <h2>Layout</h2>
 * This package stores nothing of its own. The writer has one call to each participant, with the messages of {@code ShardCommitMessage}. The
 * rows travel in messages that only the {@link io.millrace.storage.shardcommit.Intake} understands.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The writer sends the rows of all tables to each participant, and then prepares its own parts. If a participant is lost before it has
 * answered, the next replica of that shard gets the rows.
 * <li>The participant prepares its parts, and answers with their log entries and its fence token.
 * <li>The writer commits: one multi has the ledgers, the entries of all logs and a check of each fence token. If a fence token is stale,
 * the writer asks for a new one and tries again.
 * <li>The participant is notified, applies its logs and answers. If the commit is certainly not applied, the participant deletes its parts
 * instead.
 * <li>The writer waits for these answers, and then for the quorum of each participant.
 * </ol>
 * A participant whose call ends in any other way raises its fence, and then learns from its logs whether the parts were committed. Code and
 * failpoints call that step 6.
 *
 * <h2>Guarantees</h2>
 * A participant deletes parts only at the writer's request, or after it has raised its fence and applied all entries that its log had at
 * that moment. A commit that came before the fence was raised is among those entries, and a later commit fails on the fence token. A new
 * fence token is given only while the call lasts and the tables are open, so never for parts that are being judged by the log. Giving a
 * token raises no fence, so two nodes that take part in each other's commits do not block each other.
 *
 * <h2>After a crash</h2>
 * If the writer crashes, all participants run step 6. If a participant crashes, its next start raises the fence and checks its prepared
 * parts against the log, as after an insert of its own. The writer gives the block up if it notices the crash before step 3. Otherwise the
 * rows are committed, and are on the participant's disk.
 */
@NullMarked
package io.millrace.storage.shardcommit;

import org.jspecify.annotations.NullMarked;
