package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.quorum.QuorumInsert;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Serves one call from a writer on another shard: prepares this shard's parts (step 2), and applies the writer's commit (step 4) or finds
 * out its outcome if the call breaks (step 6). Not thread-safe; owned by the call's thread.
 */
public final class ParticipantCall {
    public static final String SERVICE = "hold";

    /**
     * How long the participant waits for the writer's next message. It is very long, because the call itself detects a writer that is gone,
     * and a live writer may be waiting for ZooKeeper or running a long refresh of a view.
     */
    private static final Duration SILENCE = Duration.ofDays(1);
    /** How long to wait for a target's replica to be registered, which takes a moment after the table was created. */
    private static final Duration REGISTRATION = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final PeerCall call;
    private final BlockInserter inserter;
    private final ReplicaContext context;
    private final Intake intake;
    private final List<Batch> batches = new ArrayList<>();
    private Quorum quorum = Quorum.OFF;
    private boolean isDecided;

    private record Batch(PreparedParts parts, QuorumInsert copies, Runnable check, int targetCount) {}

    private ParticipantCall(PeerCall call, BlockInserter inserter, Intake intake) {
        this.call = call;
        this.inserter = inserter;
        this.context = inserter.context();
        this.intake = intake;
    }

    /** Registers the service by which writers on other shards have this node prepare parts. */
    public static void serve(PeerCalls calls, BlockInserter inserter, Intake intake) {
        calls.serve(SERVICE, call -> new ParticipantCall(call, inserter, intake).run());
    }

    private void run() {
        try {
            ShardCommitMessage asked = ShardCommitMessage.CODEC.decode(receive());
            while (!(asked instanceof ShardCommitMessage.Discard)) {
                call.send(ShardCommitMessage.CODEC.encode(answer(asked)));
                asked = ShardCommitMessage.CODEC.decode(receive());
            }
            batches.forEach(batch -> batch.parts().notCommitted());
            isDecided = true;
        } finally {
            try {
                if (!isDecided && !batches.isEmpty()) {
                    context.failpoints().reach(ShardCommitFailpoints.BEFORE_SETTLE);
                }
            } finally {
                batches.forEach(batch -> batch.parts().close()); // step 6, if the writer has sent no outcome
            }
        }
    }

    private byte[] receive() {
        return call.receive(Deadline.after(context.ticker(), SILENCE));
    }

    /**
     * Executes a request and returns the answer, which may report a failure. Only a failure to prepare is thrown and so ends the call,
     * because some of the rows that the writer sent may still be unread.
     */
    private ShardCommitMessage answer(ShardCommitMessage asked) {
        if (asked instanceof ShardCommitMessage.Prepare(String token)) {
            return prepare(token);
        }
        try {
            return act(asked);
        } catch (UserException e) {
            return failed(ShardCommitMessage.Failed.Kind.USER, e.code(), e);
        } catch (RetriableException e) {
            return failed(ShardCommitMessage.Failed.Kind.RETRIABLE, ErrorCode.TABLE_IS_READ_ONLY, e);
        } catch (UnknownOutcomeException e) {
            return failed(ShardCommitMessage.Failed.Kind.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_STATUS_OF_INSERT, e);
        }
    }

    private static ShardCommitMessage failed(ShardCommitMessage.Failed.Kind kind, ErrorCode code, RuntimeException e) {
        return new ShardCommitMessage.Failed(kind, code, String.valueOf(e.getMessage()));
    }

    private ShardCommitMessage act(ShardCommitMessage asked) {
        switch (asked) {
            case ShardCommitMessage.Renew() -> {
                // Read the fence token before checking the tables. If a table closes after the check, the fence is then raised above this
                // token before the table's parts are judged, so the writer can no longer commit them.
                FenceToken fenceToken = context.fence().renewedFenceToken();
                batches.forEach(batch -> batch.parts().requireRegistered());
                batches.forEach(batch -> batch.check().run());
                return new ShardCommitMessage.Prepared(fenceToken, List.of());
            }
            case ShardCommitMessage.BeginQuorum begin -> {
                quorum = begin.quorum();
                batches.forEach(batch -> batch.copies().begin(begin.epochs()));
            }
            case ShardCommitMessage.Apply(List<TargetResult> results) -> apply(results);
            case ShardCommitMessage.AwaitCopies await -> {
                quorum = await.quorum();
                batches.forEach(batch -> batch.copies().awaitCopies(await.maxWait()));
            }
            case ShardCommitMessage.Prepare _,ShardCommitMessage.Discard _,ShardCommitMessage.Prepared _,ShardCommitMessage.Done _,ShardCommitMessage.Failed _ ->
                throw new IllegalStateException("node " + call.peer() + " sent " + asked + " to a holder");
        }
        return new ShardCommitMessage.Done();
    }

    // Step 2: receives the rows, writes them as parts, and answers with their log entries and this node's fence token.
    private ShardCommitMessage prepare(String token) {
        // Read the fence token before checking the tables, so that a table that closes after the check invalidates the token.
        FenceToken fenceToken = context.fence().fenceToken();
        Intake.Taken taken = intake.take(this::receive);
        taken.check().run();
        context.failpoints().reach(ShardCommitFailpoints.BEFORE_PREPARE);
        PreparedParts parts = inserter.prepare(token, taken.targets());
        try {
            parts.forgetRows();
            Retry.every(PAUSE)
                    .call(Deadline.after(context.ticker(), REGISTRATION), List.of(RetriableException.class), () -> {
                        parts.requireRegistered();
                        return parts;
                    }, (last, _) -> last);
        } catch (RuntimeException | Error e) {
            parts.close();
            throw e;
        }
        List<TargetCommit> held = parts.handOver();
        List<TableQuorum> tables = taken.quorums();
        batches.add(new Batch(parts, new QuorumInsert(parts, () -> tables, () -> quorum), taken.check(), held.size()));
        context.failpoints().reach(ShardCommitFailpoints.AFTER_PREPARE);
        return new ShardCommitMessage.Prepared(fenceToken, held);
    }

    // Step 4: makes the prepared parts visible, now that the writer has committed them.
    private void apply(List<TargetResult> results) {
        context.failpoints().reach(ShardCommitFailpoints.BEFORE_APPLY);
        int from = 0;
        for (Batch batch : batches) {
            CommitOutcome.Committed outcome = new CommitOutcome.Committed(
                    results.subList(from, from + batch.targetCount()), Map.of());
            batch.parts().committedElsewhere(outcome);
            batch.copies().committed(outcome);
            from += batch.targetCount();
        }
        isDecided = true;
        context.failpoints().reach(ShardCommitFailpoints.AFTER_APPLY);
    }
}
