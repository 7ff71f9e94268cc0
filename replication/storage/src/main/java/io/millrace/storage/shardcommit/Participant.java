package io.millrace.storage.shardcommit;

import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.link.LinkState;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.replica.HeldParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The inserting node's handle on one participant of an insert across shards. A participant is the replica of another shard that writes that
 * shard's rows to disk as parts, which the inserting node then commits. If the replica fails before it has written parts, the next replica
 * is tried. Not thread-safe; owned by the inserting thread.
 */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);
    /**
     * How long opening a call to a node of another shard may take. The time covers connecting, and that node's applying the DDL statements
     * that it has not applied yet.
     */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
    /**
     * How long the inserting node waits for an answer from a node of another shard. The limit matters for a node that is alive, but whose
     * disk or ZooKeeper hangs.
     */
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CANCEL_CHECK = Duration.ofMillis(200);
    private static final int FIRST_LEVEL_WITH_STRICT_QUORUM = 9;

    private final ReplicaContext context;
    private final PeerCalls calls;
    private final String token;
    private final String shard;
    private final Deque<NodeInfo> untried;
    private final List<String> refusals = new ArrayList<>();
    private final List<TargetCommit> held = new ArrayList<>();
    private @Nullable PeerCall call;
    /** Whether the current call has broken. A network thread sets the flag, and each call has a flag of its own. */
    private AtomicBoolean isBroken = new AtomicBoolean();
    /**
     * The rows that were sent to another shard, which has not confirmed yet that it has written them to disk. They are kept so that they
     * can be sent to another replica.
     */
    private @Nullable ShardRows pending;
    private @Nullable FenceToken fenceToken;
    private boolean isFenceTokenStale;
    /**
     * The message that tells the other shard's node that the insert is committed. It is kept for sending again, until that node confirms
     * that it shows the rows, or is given up.
     */
    private ShardCommitMessage.@Nullable Apply unapplied;
    /** Whether a request has been sent to the other shard's node whose answer has not been read yet. */
    private boolean isAsked;
    private boolean isCommitted;
    private boolean isSending;
    /** The format level of the node that the current call goes to. */
    private int formatLevel;

    Participant(ReplicaContext context, PeerCalls calls, String token, ShardRows rows) {
        this.context = context;
        this.calls = calls;
        this.token = token;
        this.shard = rows.shard();
        List<NodeInfo> replicas = new ArrayList<>(rows.replicas());
        // Start at a replica that is chosen by the insert's random id, so that the replicas share the work.
        Collections.rotate(replicas, token.hashCode());
        LinkState links = context.links().state();
        replicas.sort(Comparator.comparing(replica -> links.isAskedLast(replica.name())));
        this.untried = new ArrayDeque<>(replicas);
    }

    String shard() {
        return shard;
    }

    List<TargetCommit> held() {
        return held;
    }

    // Step 1: sends the rows to the shard, and tries its replicas in turn until one takes them.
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
        formatLevel = node.formatLevel();
        return opened;
    }

    private void giveUpReplica(RuntimeException why) {
        refusals.add(String.valueOf(why.getMessage()));
        release(true);
        if (fenceToken != null) {
            // The lost replica had already written earlier rows of this insert to its disk. These are no longer in memory, so no other
            // replica can take over.
            untried.clear();
        }
    }

    /**
     * Waits until the other shard's replica has the sent rows on its disk, ready to be committed (step 2). If the replica is lost, the rows
     * go to the next one.
     */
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

    /** Refuses a quorum that the other shard's node would take for none. Release 0.4 knows a number of copies or a majority, but not both. */
    void requireUnderstood(Quorum quorum) {
        if (quorum.size() < Quorum.MAJORITY && formatLevel < FIRST_LEVEL_WITH_STRICT_QUORUM) {
            throw named(new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    "exactly_once = 'strict' with a number in insert_quorum needs all nodes upgraded. Nothing was inserted"));
        }
    }

    private UserException named(UserException e) {
        return e.withDetail(" (on shard " + shard + ")");
    }

    /**
     * Returns the ZooKeeper check that lets the next attempt of the commit succeed only while the other shard's node (the participant)
     * still keeps the uncommitted parts. It checks the version of a znode that the participant changes before it gives parts up. If the
     * known version is stale, the participant is asked for the current one first. A broken call ends the commit: the version of a dead
     * participant would still be valid, but nobody could read its rows.
     *
     * @throws StaleBlockException if the participant is lost, or refuses to confirm that its parts can still be committed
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

    /**
     * Notes that a commit failed on this znode. If it is the fence of the other shard's node, whose version the commit checks to be sure
     * that the node still keeps its uncommitted parts, the next attempt asks that node for the current version.
     */
    void failed(String path) {
        isFenceTokenStale |= Objects.requireNonNull(fenceToken).check().path().equals(path);
    }

    /**
     * Makes the next attempt of the commit ask the other shard's node again for the version of its fence, a znode that the commit checks.
     * The answer also confirms that the node still has the uncommitted parts.
     */
    void doubt() {
        isFenceTokenStale = true;
    }

    StaleBlockException lost(String why) {
        return new StaleBlockException("the node that had the rows for shard " + shard + " gave them up: " + why);
    }

    // Tells the other shard's node that the insert is committed, so that it makes its parts visible (step 4). Does not wait for the answer.
    void committed(List<TargetResult> results) {
        isCommitted = true;
        if (results.stream().anyMatch(result -> result instanceof TargetResult.Logged logged && !logged.isExact())) {
            // The position of an entry in its table's log is known only as an upper bound, but the other shard's node would name its parts
            // after that number. Close the call instead, so that the node learns from its table's state whether the parts were committed.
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

    // Step 5: waits until the other shard's node has made the committed rows visible. If that node is lost, only a warning is logged, since
    // the rows are committed.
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

    /**
     * Sends a request to the other shard's node, and returns its answer. Throws the failure that the node reports, or a
     * {@link PeerLostException}.
     */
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
        // Close the call, so that a late answer cannot be taken for the answer to the next request.
        from.close();
        throw new PeerLostException(
                "node " + from.peer() + " has not answered within " + ANSWER_TIMEOUT.toSeconds() + " s");
    }

    /**
     * Ends the call to the other shard's node. If {@code isAbsent} says that the insert is certainly not committed, the node is told to
     * delete the parts that it has written; see {@link HeldParts#release}. A node that is told nothing must find out by itself, and first
     * changes the version of a znode that all its commits check. That is safe, but delays its other commits.
     */
    void release(boolean isAbsent) {
        PeerCall ended = call;
        call = null;
        if (ended == null) {
            return;
        }
        try (ended) {
            // Do not send the request to delete the parts in the middle of sending rows, because the other node would take that message for
            // rows.
            if (isAbsent && !isCommitted && !isSending) {
                ended.send(ShardCommitMessage.CODEC.encode(new ShardCommitMessage.Discard()));
            }
        } catch (PeerLostException | RetriableException | UserException e) {
            LOG.debug("Shard {} finds out by itself that insert {} is not committed: {}", shard, token, e.getMessage());
        }
    }
}
