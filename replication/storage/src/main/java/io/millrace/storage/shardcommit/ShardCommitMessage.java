package io.millrace.storage.shardcommit;

import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.commit.LogPosition;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/**
 * The messages of an insert across shards. The writer is the node that has the rows and commits them, and a participant is a node of
 * another shard that stores that shard's rows. The participant sends one answer to each message of the writer, except to {@link Discard}.
 */
sealed interface ShardCommitMessage {
    BinaryCodec<ShardCommitMessage> CODEC = BinaryCodec.of(ShardCommitMessage.class,
            new StoredAs<>(TargetCommit.class, SentTarget.class, SentTarget::of, SentTarget::target),
            new StoredAs<>(TargetResult.class, SentResult.class, SentResult::of, SentResult::result)).withVersion(1);

    /**
     * Asks a node of another shard to write the rows that follow to disk as parts, without showing them to queries yet (step 1). The
     * inserting node may send it again with more rows for the same commit.
     */
    @Stored(tag = 'P')
    record Prepare(String token) implements ShardCommitMessage {}

    /**
     * The answer of another shard's node once it has written its parts (step 2). It has the entries that the commit must add to the tables'
     * logs, and the fence token: the version of a znode that the commit must check, because the node changes it before it gives the parts
     * up.
     */
    @Stored(tag = 'p')
    record Prepared(FenceToken fenceToken, List<TargetCommit> targets) implements ShardCommitMessage {}

    /**
     * Asks another shard's node for the current version of its fence, the znode that the commit checks to be sure that the node still keeps
     * its uncommitted parts. The answer is a {@link Prepared} without targets.
     */
    @Stored(tag = 'R')
    record Renew() implements ShardCommitMessage {}

    /**
     * Asks another shard's node to make the checks that {@code insert_quorum} needs before the commit, such as that enough replicas are
     * alive.
     *
     * @param epochs for each Kafka topic partition of the commit, by the path of the znode with its committed offset, a number that rises
     *     with each new owner. For a new owner, the node first checks that the earlier rows have enough copies
     */
    @Stored(tag = 'Q')
    record BeginQuorum(Quorum quorum, SortedMap<String, Long> epochs) implements ShardCommitMessage {}

    /**
     * Tells another shard's node that the insert is committed, so that it makes its parts visible (step 4). There is a result for each
     * target that the node has listed in its {@link Prepared} answers, in that order: the position of the new entry in the table's log, or
     * that the table had the rows already.
     */
    @Stored(tag = 'A')
    record Apply(List<TargetResult> results) implements ShardCommitMessage {}

    @Stored(tag = 'C')
    record AwaitCopies(Quorum quorum, Duration maxWait) implements ShardCommitMessage {}

    /** Tells another shard's node that the insert was not committed and never will be, so that it deletes its parts. */
    @Stored(tag = 'X')
    record Discard() implements ShardCommitMessage {}

    @Stored(tag = 'd')
    record Done() implements ShardCommitMessage {}

    /** The answer of another shard's node to a request that failed. The call stays open, and the inserting node rethrows the failure. */
    @Stored(tag = 'f')
    record Failed(Kind kind, ErrorCode code, String text) implements ShardCommitMessage {
        enum Kind {
            USER, RETRIABLE, UNKNOWN_OUTCOME
        }

        RuntimeException toException(String shard) {
            return switch (kind) {
                case USER -> new UserException(code, text + " (on shard " + shard + ")");
                case RETRIABLE -> new RetriableException("shard " + shard + ": " + text);
                case UNKNOWN_OUTCOME -> new UnknownOutcomeException("shard " + shard + ": " + text);
            };
        }
    }

    record SentTarget(TablePath table, String entry, UUID tableId, long appliedIndex) {
        static SentTarget of(TargetCommit target) {
            return new SentTarget(target.table(), LogEntryCodec.encode(target.entry()),
                    UUID.fromString(target.after().incarnation()), target.after().index());
        }

        TargetCommit target() {
            if (!(LogEntryCodec.decode(entry, table.log()) instanceof LogEntry.PartsAdded added)) {
                throw new CorruptionException("a holder's entry for " + table + " adds no parts");
            }
            return new TargetCommit(new LogPosition(table, tableId.toString(), appliedIndex), added);
        }
    }

    /**
     * The form in which another shard's node is told what a commit did to one table: it added an entry to the table's log, or the table had
     * the rows already. Two things of {@link TargetResult} are left out: the dropped table partitions, which the node does not need, and
     * the flag that the entry's position is only an upper bound, because such a result is never sent.
     */
    sealed interface SentResult {
        record Logged(long logIndex) implements SentResult {}

        @Stored(tag = 1)
        record AlreadyThere(String existingToken) implements SentResult {}

        static SentResult of(TargetResult result) {
            return switch (result) {
                case TargetResult.Logged(long logIndex, _) -> new Logged(logIndex);
                case TargetResult.AlreadyThere there -> new AlreadyThere(there.existingToken());
            };
        }

        default TargetResult result() {
            return switch (this) {
                case Logged(long logIndex) -> new TargetResult.Logged(logIndex);
                case AlreadyThere(String existingToken) -> new TargetResult.AlreadyThere(existingToken);
            };
        }
    }
}
