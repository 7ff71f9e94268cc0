package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The writer's side of the call to one shard. Owned by the inserting thread. */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);
    /** For connecting, and for the participant to catch up with the DDL log. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
    /** For a participant that lives, but whose disk or ZooKeeper does not answer. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CANCEL_CHECK = Duration.ofMillis(200);

    private final ReplicaContext context;
    private final PeerCalls calls;
    private final String token;
    private final String shard;
    private final Deque<NodeInfo> untried;
    private final List<String> refusals = new ArrayList<>();
    private final List<TargetCommit> held = new ArrayList<>();
    private @Nullable PeerCall call;
    /** Whether the present call is broken; set by a network thread. */
    private AtomicBoolean isBroken = new AtomicBoolean();
    /** Sent, and not prepared yet. */
    private @Nullable ShardRows pending;
    private @Nullable FenceToken fenceToken;
    private boolean isFenceTokenStale;
    /** The outcome, until the participant has applied it. */
    private ShardCommitMessage.@Nullable Apply unapplied;
    /** Whether an answer is still to come. */
    private boolean isAsked;
    private boolean isCommitted;
    private boolean isSending;

    Participant(ReplicaContext context, PeerCalls calls, String token, ShardRows rows) {
        this.context = context;
        this.calls = calls;
        this.token = token;
        this.shard = rows.shard();
        List<NodeInfo> replicas = new ArrayList<>(rows.replicas());
        Collections.rotate(replicas, token.hashCode()); // tokens are random, so the replicas share the work
        this.untried = new ArrayDeque<>(replicas);
    }

    String shard() {
        return shard;
    }

    List<TargetCommit> held() {
        return held;
    }

    // step 1
    void send(ShardRows rows) {
        pending = rows;
        while (true) {
            try {
                isSending = true;
                PeerCall to = call != null ? call : open();
                to.send(ShardCommitMessage.CODEC.encode(new ShardCommitMessage.Prepare(token)));
                rows.messages().accept(to::send);
                isSending = false;
                return;
            } catch (ShardAwayException e) {
                throw e;
            } catch (PeerLostException | RetriableException e) {
                giveUpReplica(e);
            } catch (UserException e) {
                throw named(e);
            }
        }
    }

    private PeerCall open() {
        NodeInfo node = untried.poll();
        if (node == null) {
            throw new ShardAwayException(shard,
                    refusals.isEmpty() ? "none of its nodes is running" : String.join("; ", refusals));
        }
        PeerCall opened = calls.open(node, ParticipantCall.SERVICE, Deadline.after(context.ticker(), OPEN_TIMEOUT));
        AtomicBoolean broken = new AtomicBoolean();
        opened.onBroken(() -> broken.set(true));
        isBroken = broken;
        call = opened;
        return opened;
    }

    private void giveUpReplica(RuntimeException why) {
        refusals.add(String.valueOf(why.getMessage()));
        release(true);
        if (fenceToken != null) {
            untried.clear(); // the rows that were sent earlier are no longer in memory
        }
    }

    /** The answer to step 2. */
    void awaitPrepared() {
        while (pending != null) {
            try {
                ShardCommitMessage.Prepared prepared = (ShardCommitMessage.Prepared) receive(Allowance::checkCurrent);
                fenceToken = prepared.fenceToken();
                held.addAll(prepared.targets());
                pending = null;
            } catch (PeerLostException | RetriableException e) {
                giveUpReplica(e);
                send(Objects.requireNonNull(pending));
            } catch (UserException e) {
                throw named(e);
            }
        }
    }

    private UserException named(UserException e) {
        return e.withDetail(" (on shard " + shard + ")");
    }

    /**
     * For the next try of the commit. The fence token of a participant that has died stays valid, but nobody could read its rows.
     *
     * @throws StaleBlockException the participant is lost, or cannot answer for its parts any more
     */
    ZnodeOp check() {
        if (isBroken.get()) {
            throw lost("the call has ended");
        }
        if (isFenceTokenStale) {
            try {
                fenceToken = ((ShardCommitMessage.Prepared) ask(new ShardCommitMessage.Renew())).fenceToken();
                isFenceTokenStale = false;
            } catch (PeerLostException | RetriableException e) {
                throw lost(String.valueOf(e.getMessage()));
            }
        }
        return Objects.requireNonNull(fenceToken).check();
    }

    /** If the failed znode is that of its fence token, the next try gets a new token. */
    void failed(String path) {
        isFenceTokenStale |= Objects.requireNonNull(fenceToken).check().path().equals(path);
    }

    /** The next try asks whether the fence token is still valid. */
    void doubt() {
        isFenceTokenStale = true;
    }

    StaleBlockException lost(String why) {
        return new StaleBlockException("the node that had the rows for shard " + shard + " gave them up: " + why);
    }

    // before step 4
    void committed(List<TargetResult> results) {
        isCommitted = true;
        if (results.stream().anyMatch(result -> result instanceof TargetResult.Logged logged && !logged.isExact())) {
            // It would take the index for a block number. Without the call, it learns the outcome from its table.
            Objects.requireNonNull(call).close();
            noteUnapplied(new RetriableException("its log was truncated before the outcome was known"));
            return;
        }
        unapplied = new ShardCommitMessage.Apply(results);
        try {
            tell(unapplied);
        } catch (PeerLostException | RetriableException e) {
            noteUnapplied(e);
        }
    }

    // step 5
    void awaitApplied() {
        if (unapplied != null) {
            try {
                if (!isAsked) {
                    tell(unapplied);
                }
                var _ = answer();
                unapplied = null;
            } catch (PeerLostException | RetriableException e) {
                noteUnapplied(e);
            }
        }
    }

    private void noteUnapplied(RuntimeException why) {
        unapplied = null;
        LOG.warn("Insert {} is committed, but shard {} has not confirmed that it shows the rows: {}", token, shard,
                why.getMessage());
    }

    /** Throws the participant's failure, or a {@link PeerLostException}. */
    ShardCommitMessage ask(ShardCommitMessage question) {
        tell(question);
        return answer();
    }

    private void tell(ShardCommitMessage message) {
        Objects.requireNonNull(call).send(ShardCommitMessage.CODEC.encode(message));
        isAsked = true;
    }

    private ShardCommitMessage answer() {
        isAsked = false;
        ShardCommitMessage answer = receive(() -> {});
        if (answer instanceof ShardCommitMessage.Failed failed) {
            throw failed.toException(shard);
        }
        return answer;
    }

    private ShardCommitMessage receive(Runnable meanwhile) {
        PeerCall from = Objects.requireNonNull(call);
        Deadline deadline = Deadline.after(context.ticker(), ANSWER_TIMEOUT);
        while (!deadline.isPassed()) {
            Optional<byte[]> message = from.poll(Deadline.after(context.ticker(), CANCEL_CHECK));
            if (message.isPresent()) {
                return ShardCommitMessage.CODEC.decode(message.get());
            }
            meanwhile.run();
        }
        from.close(); // a late answer must not be taken for the answer to the next request
        throw new PeerLostException(
                "node " + from.peer() + " has not answered within " + ANSWER_TIMEOUT.toSeconds() + " s");
    }

    /** See {@link HeldParts#release}. A participant that is not notified raises its fence, which is safe but delays other commits. */
    void release(boolean isAbsent) {
        PeerCall ended = call;
        call = null;
        if (ended == null) {
            return;
        }
        try (ended) {
            // While rows are being sent, the participant would take this message for rows.
            if (isAbsent && !isCommitted && !isSending) {
                ended.send(ShardCommitMessage.CODEC.encode(new ShardCommitMessage.Discard()));
            }
        } catch (PeerLostException | RetriableException | UserException e) {
            LOG.debug("Shard {} finds out by itself that insert {} is not committed: {}", shard, token, e.getMessage());
        }
    }
}
