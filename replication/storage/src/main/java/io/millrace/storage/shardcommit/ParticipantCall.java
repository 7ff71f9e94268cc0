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

/** The participant's side of one call: steps 2, 4 and 6. Owned by the call's thread. */
public final class ParticipantCall {
    public static final String SERVICE = "hold";

    /** A writer that is gone is detected by the call itself. A live one may wait for ZooKeeper, or be a long refresh. */
    private static final Duration SILENCE = Duration.ofDays(1);
    /** A table that was just created is not registered at once. */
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

    /** Makes this node prepare parts for the writers of other shards. */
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
                batches.forEach(batch -> batch.parts().close()); // step 6, if nothing was decided
            }
        }
    }

    private byte[] receive() {
        return call.receive(Deadline.after(context.ticker(), SILENCE));
    }

    /** A failure to prepare ends the call, because rows may be unread. */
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
                // In this order: if a table closes later, the fence is raised above this token before its parts are judged.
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

    // step 2
    private ShardCommitMessage prepare(String token) {
        FenceToken fenceToken = context.fence().fenceToken(); // before the tables are checked, as for a renewed token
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

    // step 4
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
