/**
 * The commit of one block to several shards: in all of them, or in none.
 *
 * <h2>Terms</h2>
 * The <i>writer</i> has the rows and sends the commit. The <i>holder</i> is the one live replica of another shard that prepares that
 * shard's rows as its own parts. Its <i>pledge</i> is the version of its fence.
 *
 * <h2>Layout</h2>
 * Nothing durable of its own. The writer has one call to each holder, with the messages of {@code ShardCommitMessage}. The rows are messages
 * that only the {@link io.millrace.storage.shardcommit.Intake} understands.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The writer sends the rows of all tables to each holder, and then prepares its own. If a holder is lost before it has answered, the
 * next replica gets the rows.
 * <li>The holder prepares its parts, and answers with their log entries and its pledge.
 * <li>The writer commits: one multi has the ledgers, the entries of all logs and a check of each pledge. If a pledge is stale, the writer
 * asks for a new one and tries again.
 * <li>The holder is told, applies its logs and answers. If the commit is certainly not applied, it is told that and deletes the parts.
 * <li>The writer waits for these answers, and then for the quorum of each holder.
 * </ol>
 * A holder whose call ends in any other way raises its fence, and lets its logs decide. Code and failpoints call that step 6.
 *
 * <h2>Guarantees</h2>
 * A holder deletes parts only on the writer's word, or after it has raised its fence and applied its log up to where that ended then. A
 * commit that came before the raise is in that log, and one that comes later fails on the pledge. A new pledge is given only while the
 * call lasts and the tables are open, so never for parts that are being judged. Giving it raises no fence, so two nodes that hold for
 * each other do not stop each other.
 *
 * <h2>After a crash</h2>
 * Of the writer: step 6 on all holders. Of a holder: its next start raises the fence and judges prepared parts, as after its own insert.
 * The writer gives the block up if it notices before step 3. Otherwise the rows are committed, and are on the holder's disk.
 */
@NullMarked
package io.millrace.storage.shardcommit;

import org.jspecify.annotations.NullMarked;
