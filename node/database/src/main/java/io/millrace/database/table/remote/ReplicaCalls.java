package io.millrace.database.table.remote;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.UserErrors;
import io.millrace.database.table.remote.FragmentReply.Stale;
import io.millrace.database.table.remote.FragmentRequest.Work;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks the replicas of one shard in turn, until one has answered (steps 1 and 2). Owned by the thread {@code shard-read}. */
final class ReplicaCalls implements Runnable {
    /** The timeout to connect, which also covers a replica that is behind in the DDL log or in ON CLUSTER statements. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);
    /** How long a replica may wait for parts while another replica may have them. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LAST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT_IF_STORED = Duration.ofSeconds(15);
    /** Heartbeats find a peer that is gone, and the query's thread closes the call at its own deadline. */
    private static final Duration LONG_WAIT = Duration.ofMinutes(1);
    /** The errors that concern one replica only, so that another may still answer. */
    private static final Set<ErrorCode> OF_ONE_REPLICA = Set.of(ErrorCode.UNKNOWN_TABLE, ErrorCode.CORRUPTED_DATA,
            ErrorCode.ALL_REPLICAS_ARE_STALE, ErrorCode.REPLICA_IS_NOT_IN_QUORUM, ErrorCode.ROCKSDB_ERROR);

    private final FragmentCaller initiator;
    private final AskedShard shard;
    private final List<NodeInfo> replicas;
    private final Work work;
    private final ShardStream stream;
    /** By node, why it has not answered. */
    private final Map<String, String> reasons = new LinkedHashMap<>();
    private final Map<NodeInfo, Long> missingRows = new HashMap<>();
    private final Set<NodeInfo> unready = new HashSet<>();
    private @Nullable UserException refusal;

    /** @param replicas those that run, in the order in which they are asked */
    ReplicaCalls(FragmentCaller initiator, AskedShard shard, List<NodeInfo> replicas, Work work, ShardStream stream) {
        this.initiator = initiator;
        this.shard = shard;
        this.replicas = replicas;
        this.work = work;
        this.stream = stream;
        shard.nodes().stream().map(ShardNode::name).forEach(node -> reasons.put(node, "is stopped"));
    }

    @Override
    public void run() {
        try {
            if (!askInTurn()) {
                giveUp();
            }
        } catch (RuntimeException | Error e) {
            stream.fail(UserErrors.of(e));
        }
    }

    private boolean askInTurn() {
        boolean hasChoice = replicas.size() > 1;
        FragmentRequest first = new FragmentRequest(work, shard.number(), FIRST_TIMEOUT, false);
        if (hasChoice && replicas.stream().anyMatch(node -> ask(node, FragmentService.NAME, first))) {
            return true;
        }
        boolean mayBeStale = work.mayBePartial() && !work.settings().get(QuerySettings.WAIT_FOR_KAFKA);
        FragmentRequest last = new FragmentRequest(work, shard.number(),
                mayBeStale ? LAST_TIMEOUT : TIMEOUT_IF_STORED, mayBeStale
                        && work.settings().get(QuerySettings.FALLBACK_TO_STALE_REPLICAS_FOR_DISTRIBUTED_QUERIES)
                        && !ExactlyOnce.isStrict(work.settings()));
        // One that was not ready, or is being drained, is better than none.
        List<NodeInfo> leastStaleFirst = replicas.stream()
                .filter(node -> !hasChoice || missingRows.containsKey(node) || unready.contains(node))
                .sorted(Comparator.comparingLong(node -> missingRows.getOrDefault(node, Long.MAX_VALUE)))
                .toList();
        missingRows.clear();
        return leastStaleFirst.stream().anyMatch(node -> ask(node, FragmentService.OF_NODE, last));
    }

    /** False if another replica shall be asked. */
    private boolean ask(NodeInfo node, String service, FragmentRequest request) {
        if (stream.isClosed()) {
            return true;
        }
        String reason;
        try (PeerCall call = initiator.calls()
                .open(node, service,
                        Deadline.after(initiator.ticker(), OPEN_TIMEOUT))) {
            Optional<Stale> lack = stream.use(call) ? exchange(call, request) : Optional.empty();
            if (lack.isEmpty()) {
                return true;
            }
            initiator.health().lackedRows(node.name());
            missingRows.put(node, lack.get().missingRows());
            reason = lack.get().reason();
        } catch (PeerLostException | RetriableException e) {
            if (stream.isClosed()) {
                return true;
            }
            if (e instanceof RetriableException) {
                unready.add(node);
            }
            initiator.health().failed(node.name());
            reason = "does not answer (" + e.getMessage() + ")";
        } catch (UserException e) {
            UserException named = new UserException(e.code(),
                    "Received from node " + node.name() + ". " + e.getMessage(), e);
            if (!OF_ONE_REPLICA.contains(e.code()) || !stream.startOver()) {
                throw named;
            }
            refusal = refusal == null ? named : refusal;
            return false;
        }
        reasons.put(node.name(), reason);
        if (!stream.startOver()) {
            throw new UserException(ErrorCode.NETWORK_ERROR, "Node " + node.name() + " of " + shard.title() + " "
                    + reason
                    + ". Some of its rows were used already, so no other replica can take over. Repeat the query");
        }
        return false;
    }

    /** Empty if the replica has answered, or nobody wants its answer any more. */
    private Optional<Stale> exchange(PeerCall call, FragmentRequest request) {
        AtomicBoolean isOver = new AtomicBoolean();
        call.onBroken(() -> {
            isOver.set(true);
            stream.writer().raise();
        });
        request.send(call);
        while (true) {
            awaitRoom(isOver);
            Optional<byte[]> message = call.poll(Deadline.after(initiator.ticker(), LONG_WAIT));
            switch (message.map(FragmentReply::decode).orElse(FragmentReply.Progress.NONE)) {
                case Stale lack -> {
                    return Optional.of(lack);
                }
                case FragmentReply.Opened opened -> {
                    if (!stream.opened(opened)) {
                        return Optional.empty();
                    }
                }
                case FragmentReply.Rows rows -> stream.add(rows);
                case FragmentReply.Progress progress -> stream.advance(progress);
                case FragmentReply.End end -> {
                    stream.end(end);
                    return Optional.empty();
                }
            }
        }
    }

    /** After a call has ended, at most one window is left to read. Reading it shows at once whether another replica is needed. */
    private void awaitRoom(AtomicBoolean isOver) {
        try {
            for (long seen = stream.writer().count(); stream.isFull()
                    && !isOver.get(); seen = stream.writer().count()) {
                stream.writer().awaitBeyond(seen, LONG_WAIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PeerLostException("interrupted", e);
        }
    }

    private void giveUp() {
        if (refusal != null) {
            throw refusal;
        }
        String why = reasons.entrySet()
                .stream()
                .map(node -> "node " + node.getKey() + " " + node.getValue())
                .collect(Collectors.joining("; "));
        if (!missingRows.isEmpty()) {
            throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE, "No replica of " + shard.title()
                    + " is sure to have all rows: " + why + ". "
                    + (ExactlyOnce.isStrict(work.settings())
                            ? ExactlyOnce.STRICT_TEXT + " refuses such an answer. Try again later"
                            : work.mayBePartial() ? "Try again later, or set "
                                    + QuerySettings.FALLBACK_TO_STALE_REPLICAS_FOR_DISTRIBUTED_QUERIES + " = 1"
                                    : "The result would be stored, so it must be whole. Try again later"));
        }
        stream.endAbsent(why);
    }
}
