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
 * Serves one call from a node of another shard that runs an insert across shards. It writes this shard's rows to disk as parts (step 2),
 * and makes them visible when the caller reports the commit (step 4). If the call breaks, it finds out from the tables' logs whether the
 * parts were committed (step 6). Not thread-safe; owned by the call's thread.
 */
public final class ParticipantCall {
    public static final String SERVICE = "hold";

    /**
     * How long this node waits for the next message from the node that runs an insert across shards. It is very long, because the call
     * itself detects a caller that is gone, and a live caller may be waiting for ZooKeeper or running a long refresh of a view.
     */
    private static final Duration SILENCE = Duration.ofDays(1);
    /**
     * How long to wait for this node to be registered as a replica of a table that gets rows, which takes a moment after the table was
     * created.
     */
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

    /**
     * Registers the service by which nodes of other shards have this node write its shard's rows of their inserts, which they then commit.
     */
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
                // Step 6: if the caller has not said whether the parts were committed, closing them has the node find that out later from
                // the tables' logs, and then keep or delete them.
                batches.forEach(batch -> batch.parts().close());
            }
        }
    }

    private byte[] receive() {
        return call.receive(Deadline.after(context.ticker(), SILENCE));
    }

    /**
     * Executes a request and returns the answer, which may report a failure. A failure to receive rows and write them as parts is thrown
     * instead, and so ends the call, because some of the rows that the caller sent may still be unread.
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
                // Read the version of this node's fence znode, which the caller's commit will check, before checking that the tables are
                // open. If a table closes after the check, that version changes before this node decides whether to delete the table's
                // uncommitted parts, so the caller can no longer commit them.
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

    // Step 2: receives the rows, writes them as parts, and answers with what the caller needs to commit them: the entries for the tables'
    // logs, and the version of this node's fence znode, which the commit checks to be sure that this node still keeps the parts.
    private ShardCommitMessage prepare(String token) {
        // Read the version of this node's fence znode, which the caller's commit will check, before checking that the tables are open. A
        // table that closes after the check then changes that version, and the commit fails.
        FenceToken fenceToken = context.fence().fenceToken();
        Intake.Taken taken = intake.take(this::receive);
        taken.check().run();
        context.failpoints().reach(ShardCommitFailpoints.BEFORE_PREPARE);
        PreparedParts parts = inserter.prepare(token, taken.targets());
        try {
            parts.forgetRows();
            awaitRegistered(parts);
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

    /** A closed replica is not waited for. It would never register, and it cannot delete the parts later if the disk fills meanwhile. */
    private void awaitRegistered(PreparedParts parts) {
        Deadline deadline = Deadline.after(context.ticker(), REGISTRATION);
        Retry retry = Retry.every(PAUSE);
        while (true) {
            try {
                parts.requireRegistered();
                return;
            } catch (RetriableException e) {
                if (parts.hasClosedTable() || !retry.pause(deadline)) {
                    throw e;
                }
            }
        }
    }

    // Step 4: makes the parts that this node has written visible to queries, now that the calling node has committed them.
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
