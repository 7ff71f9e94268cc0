package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator's side of one try to take a cut. Call {@link #arm}, {@link #mark} and {@link #collect} in this order, on one thread. After
 * a {@link RetriableException}, close it and begin another. The nodes hold their files until it is closed, which any thread may do.
 */
public final class CutAttempt implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CutAttempt.class);
    private static final Duration ANSWER_TIMEOUT = NodeCuts.CAPTURE_TIMEOUT.multipliedBy(2);
    private static final Duration CHECK_EVERY = Duration.ofMillis(200);

    private final ReplicaContext context;
    private final PeerCalls calls;
    private final Runnable checkCancelled;
    private final String id;
    private final Map<WantedLog, LogCut> logs = new HashMap<>();
    private final List<Callee> callees = new CopyOnWriteArrayList<>();
    private final LedgerHistory history = new LedgerHistory();
    private final AtomicBoolean mayHaveMarker = new AtomicBoolean();
    private @Nullable Marked marked;

    /** @param logs by the id of the node's replica */
    private record Callee(String node, TypedCall<CutMessage, CutMessage> call, Map<UUID, LogCut> logs) {}

    private record Marked(long txn, LedgerReading before, LedgerReading after) {}

    /** @param checkCancelled throws to end the attempt */
    public CutAttempt(ReplicaContext context, PeerCalls calls, Runnable checkCancelled) {
        this.context = context;
        this.calls = calls;
        this.checkCancelled = checkCancelled;
        this.id = context.partIds().get().toString();
    }

    public String id() {
        return id;
    }

    /** Step 1. The attempt goes on without a node that does not answer. */
    public void arm(List<WantedLog> wanted) {
        context.failpoints().reach(CutFailpoints.BEFORE_ARMING);
        Map<String, NodeInfo> nodes = new TreeMap<>();
        Map<String, Map<UUID, LogCut>> shares = new HashMap<>();
        for (WantedLog log : wanted) {
            LogCut cut = new LogCut(log);
            logs.put(log, cut);
            for (NodeInfo node : log.nodes()) {
                nodes.putIfAbsent(node.name(), node);
                shares.computeIfAbsent(node.name(), _ -> new LinkedHashMap<>()).put(log.table(), cut);
            }
        }
        nodes.forEach((name, node) -> open(node, shares.getOrDefault(name, Map.of())));
        withEach(this::receive);
        context.failpoints().reach(CutFailpoints.AFTER_ARMING);
    }

    private void open(NodeInfo node, Map<UUID, LogCut> share) {
        checkCancelled.run();
        CutMessage arm = new CutMessage.Arm(id, List.copyOf(share.keySet()));
        try {
            callees.add(new Callee(node.name(), CutMessage.SERVICE.open(calls, node, arm), share));
        } catch (PeerLostException e) {
            share.values().forEach(log -> log.missed(node.name(), "cannot be reached: " + e.getMessage()));
        } catch (RetriableException e) {
            share.values().forEach(log -> log.missed(node.name(), "did not take part: " + e.getMessage()));
        }
    }

    /**
     * Steps 2 and 3.
     *
     * @param ledgers    lists those that exist; asked before the marker and after it
     * @param conditions go into the marker's transaction
     * @return the marker
     */
    public Znode mark(Supplier<Collection<LedgerKey>> ledgers, List<ZnodeOp> conditions) {
        Znodes znodes = context.znodes();
        znodes.ensurePath(MarkerWatch.PARENT);
        LedgerReading before = LedgerReading.of(znodes, ledgers);
        context.failpoints().reach(CutFailpoints.AFTER_LEDGERS);
        String path = MarkerWatch.path(id);
        List<ZnodeOp> ops = new ArrayList<>(conditions);
        ops.add(new ZnodeOp.Create(path, "", ZnodeOp.CreateMode.EPHEMERAL));
        mayHaveMarker.set(true);
        try {
            znodes.multi(ops);
        } catch (ZnodeConflictException e) {
            throw new RetriableException(e.path() + " has changed in ZooKeeper", e);
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the connection to ZooKeeper was lost", e);
        }
        context.failpoints().reach(CutFailpoints.AFTER_MARKER);
        Znode marker = znodes.read(path).orElseThrow(() -> new RetriableException("the ZooKeeper session was lost"));
        withEach(callee -> callee.call().send(new CutMessage.Collect()));
        marked = new Marked(marker.writtenTxn(), before, LedgerReading.of(znodes, ledgers));
        return marker;
    }

    /** Takes the captures of step 4. Those of a node count only when its history has come too. */
    public void collect() {
        withEach(callee -> {
            List<Capture> captures = new ArrayList<>();
            List<Capture.Part> parts = new ArrayList<>();
            while (true) {
                switch (receive(callee)) {
                    case CutMessage.Piece piece -> {
                        parts.addAll(piece.capture().parts());
                        if (piece.isLast()) {
                            captures.add(piece.capture().with(parts));
                            parts.clear();
                        }
                    }
                    case CutMessage.Missed missed -> logOf(callee, missed.table()).missed(callee.node(), missed.why());
                    case CutMessage.Done done -> {
                        history.addAll(done.history());
                        captures.forEach(capture -> logOf(callee, capture.table()).add(callee.node(), capture));
                        return;
                    }
                    case CutMessage.Arm _,CutMessage.Collect _ ->
                        throw new RetriableException("it has answered with a request");
                }
            }
        });
        deleteMarker();
        context.failpoints().reach(CutFailpoints.AFTER_COLLECTING);
    }

    private static LogCut logOf(Callee callee, UUID table) {
        return Objects.requireNonNull(callee.logs().get(table), "a table that was asked for");
    }

    /** After {@link #collect}. */
    public LogCut cutOf(WantedLog log) {
        return Objects.requireNonNull(logs.get(log), "a log that was armed");
    }

    /** Step 5, after {@link #collect}: the ledgers that existed at the marker. They fit the logs that are captured. */
    public Map<LedgerKey, LedgerState> ledgers() {
        Marked at = Objects.requireNonNull(marked, "the marker");
        boolean isAnyLater = at.after().ledgers().values().stream().anyMatch(seen -> seen.writtenTxn() > at.txn());
        Map<LedgerKey, LedgerHistory.Step> steps = isAnyLater ? history.lastSteps(context.znodes()) : Map.of();
        Map<LedgerKey, LedgerState> ledgers = new LinkedHashMap<>();
        at.after()
                .ledgers()
                .forEach((key, seen) -> ledgers.put(key,
                        seen.writtenTxn() < at.txn() ? seen.state() : at.before().advanced(key, steps.get(key))));
        return ledgers;
    }

    /** Runs the step for each node, and continues without those for which it fails. */
    private void withEach(Consumer<Callee> step) {
        for (Callee callee : List.copyOf(callees)) {
            try {
                step.accept(callee);
            } catch (PeerLostException | RetriableException e) {
                callee.logs()
                        .values()
                        .forEach(log -> log.missed(callee.node(), "did not take part: " + e.getMessage()));
                callees.remove(callee);
                callee.call().close();
            }
        }
    }

    private CutMessage receive(Callee callee) {
        Deadline deadline = Deadline.after(context.ticker(), ANSWER_TIMEOUT);
        while (!deadline.isPassed()) {
            checkCancelled.run();
            Optional<CutMessage> message = callee.call().poll(Deadline.after(context.ticker(), CHECK_EVERY));
            if (message.isPresent()) {
                return message.get();
            }
        }
        throw new RetriableException("it has not answered within " + ANSWER_TIMEOUT.toSeconds() + " s");
    }

    private void deleteMarker() {
        if (mayHaveMarker.getAndSet(false)) {
            try {
                context.znodes().multi(List.of(new ZnodeOp.Delete(MarkerWatch.path(id), Znodes.ANY_VERSION)));
            } catch (ZnodeConflictException | RetriableException | UnknownOutcomeException e) {
                LOG.debug("The marker of cut {} is gone, or will go with the session: {}", id, e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        callees.forEach(callee -> callee.call().close());
        deleteMarker();
    }
}
