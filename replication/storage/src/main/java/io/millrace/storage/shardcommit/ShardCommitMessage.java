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
 * The messages between the writer of a commit across shards and a participant. The participant sends one answer to each message of the
 * writer, except to {@link Discard}.
 */
sealed interface ShardCommitMessage {
    BinaryCodec<ShardCommitMessage> CODEC = BinaryCodec.of(ShardCommitMessage.class,
            new StoredAs<>(TargetCommit.class, SentTarget.class, SentTarget::of, SentTarget::target),
            new StoredAs<>(TargetResult.class, SentResult.class, SentResult::of, SentResult::result)).withVersion(1);

    /**
     * Asks the participant to write the rows that follow as parts (step 1). The writer may send it again with more rows for the same
     * commit.
     */
    @Stored(tag = 'P')
    record Prepare(String token) implements ShardCommitMessage {}

    /** The participant's answer once its parts are written (step 2): their log entries, and the fence token that the commit must check. */
    @Stored(tag = 'p')
    record Prepared(FenceToken fenceToken, List<TargetCommit> targets) implements ShardCommitMessage {}

    /** Asks for a new fence token. The answer is a {@link Prepared} without targets. */
    @Stored(tag = 'R')
    record Renew() implements ShardCommitMessage {}

    /**
     * Asks the participant to make the quorum's checks that come before the commit.
     *
     * @param epochs the epoch of each of the commit's ledgers, by the ledger's path
     */
    @Stored(tag = 'Q')
    record BeginQuorum(Quorum quorum, SortedMap<String, Long> epochs) implements ShardCommitMessage {}

    /**
     * Tells the participant that the commit was applied (step 4), with a result for each target that the participant has named, in that
     * order.
     */
    @Stored(tag = 'A')
    record Apply(List<TargetResult> results) implements ShardCommitMessage {}

    @Stored(tag = 'C')
    record AwaitCopies(Quorum quorum, Duration maxWait) implements ShardCommitMessage {}

    /** Tells the participant that the commit was not applied and never will be, so that it deletes its parts. */
    @Stored(tag = 'X')
    record Discard() implements ShardCommitMessage {}

    @Stored(tag = 'd')
    record Done() implements ShardCommitMessage {}

    /** The participant's answer to a request that failed. The call stays open, and the writer rethrows the failure. */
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
     * The form in which a target's result is sent to a participant. It omits the dropped table partitions, which the participant does not
     * need, and the flag for an inexact log index, because only exact indexes are sent.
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
