package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/** The messages of writer and participant. The participant answers each message of the writer with one, except {@link Discard}. */
sealed interface ShardCommitMessage {
    /** Step 1. The rows follow. It may come again with more rows for the same commit. */
    record Prepare(String token) implements ShardCommitMessage {}

    /** Step 2. */
    record Prepared(FenceToken fenceToken, List<Held> targets) implements ShardCommitMessage {}

    /**
     * The parts for one log.
     *
     * @param appliedIndex their entry will be above it
     */
    record Held(TargetCommit target, UUID tableId, long appliedIndex) {}

    /** Asks for a new fence token. The answer is a {@link Prepared} without targets. */
    record Renew() implements ShardCommitMessage {}

    /** @param epochs of the commit's ledgers, by path */
    record BeginQuorum(Quorum quorum, SortedMap<String, Long> epochs) implements ShardCommitMessage {}

    /** Step 4, for all targets that the participant has named, in that order. */
    record Apply(List<TargetResult> results) implements ShardCommitMessage {}

    record AwaitCopies(Quorum quorum, Duration maxWait) implements ShardCommitMessage {}

    /** The commit is not applied, and never will be. */
    record Discard() implements ShardCommitMessage {}

    record Done() implements ShardCommitMessage {}

    /** The call goes on after it. */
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
}
