package io.millrace.server.health;

import io.millrace.api.rpc.proto.DrainState;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.api.rpc.proto.DrainStep;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One drain, from its start until it is undone. Owned by the thread {@code drain}, but for {@link #isReplaced}. */
final class DrainSteps {
    private static final String MARK = "drained-";
    private static final Duration FLUSH_WAIT = Duration.ofMillis(500);
    private static final int NAMED = 3;

    private final Drain.Work work;
    private final StorageServices storage;
    private final ReplicaContext node;
    private final Leases leases;
    private final OnlyCopies copies;
    private @Nullable Hold mark;
    /** The statements that ran when the handover ended. Later ones, from direct clients, must not delay the drain. */
    private @Nullable Set<String> statements;
    private boolean isBegun;
    private boolean isByOperator;
    private boolean areInsertsFlushed;
    private volatile boolean isReplaced;

    /** @param waitsFor returns an empty text when it is done */
    private record Step(String goal, Supplier<String> waitsFor) {}

    DrainSteps(Drain.Work work) {
        this.work = work;
        this.storage = work.storage();
        this.node = storage.context();
        this.leases = new Leases(node.znodes(), node.ephemerals());
        this.copies = new OnlyCopies(storage.replicas());
    }

    /** If it fails, either this or {@link #look} may follow. */
    void undo() {
        isBegun = false;
        isReplaced = false;
        node.ephemerals().resign(false);
        if (mark != null) {
            mark.close();
            mark = null;
        }
        setByOperator(false);
        setDrained(false);
    }

    /** A node that has drained itself is not ready for reasons of its own, and some of them leave it ready. */
    private void setByOperator(boolean byOperator) {
        if (byOperator != isByOperator) {
            work.readiness().drain(byOperator);
            isByOperator = byOperator;
            statements = null;
            areInsertsFlushed = false;
        }
    }

    private void begin() {
        if (!isBegun) {
            setDrained(true);
            isBegun = true;
        }
    }

    /** Does what is due for a node that has drained itself. It is not about to stop, so it waits for nothing. */
    void leaveWork() {
        setByOperator(false);
        begin();
        if (node.znodes().sessionState().isConnected()) { // else its leases end with its session
            var _ = ask(this::duties);
        }
    }

    private void setDrained(boolean isDrained) {

        work.merges().holdBack(isDrained);
        work.tables().consumption().drain(isDrained);
        work.followConsumers().run();
    }

    /** Whether another replica of the shard is live and not drained, as of the last check. */
    boolean isReplaced() {
        return isReplaced;
    }

    /** Does what is due. The steps are checked again each time, since rows may still come, and other replicas may go. */
    DrainStatus.Builder look() {
        setByOperator(true);
        begin();
        DrainStatus.Builder status = DrainStatus.newBuilder().setState(DrainState.DRAIN_STATE_RUNNING);
        for (Step step : List.of(new Step("The node is not ready, and starts no merges", this::handover),
                new Step("Its consumers have committed and left their groups", this::consumers),
                new Step("It leaves leases and calls to the other replicas, if there are any", this::duties),
                new Step("Statements, refreshes and asynchronous inserts have ended", this::statements),
                new Step("Another replica has each of its parts, if there is one", this::parts))) {
            String waitsFor = ask(step.waitsFor());
            status.addSteps(DrainStep.newBuilder().setGoal(step.goal()).setWaitsFor(waitsFor));
            if (!waitsFor.isEmpty()) {
                return status;
            }
        }
        boolean isNeeded = !isReplaced && !topology().isOwnEmptied();
        return isNeeded ? status.setState(DrainState.DRAIN_STATE_LAST_REPLICA).setWarning(lastReplica())
                : status.setState(DrainState.DRAIN_STATE_SAFE);
    }

    private static String ask(Supplier<String> waitsFor) {
        try {
            return waitsFor.get();
        } catch (RetriableException | UnknownOutcomeException e) {
            return "ZooKeeper: " + e.getMessage();
        }
    }

    private String handover() {
        return work.readiness().restOf(work.handover().get()).isZero() ? ""
                : "load balancers to turn away (shutdown_handover)";
    }

    private String consumers() {
        return work.tables().consumption().isDrained() ? "" : "the consumers to commit their blocks";
    }

    /** The last replica keeps its duties: nobody else would send its outboxes, or answer for its shard. */
    private String duties() {
        if (mark == null) {
            mark = leases.announce(MARK + storage.nodeName(), storage.nodeName());
        }
        boolean now = others().stream().anyMatch(other -> leases.holder(MARK + other).isEmpty());
        isReplaced = now;
        boolean resigns = now || topology().isOwnEmptied();
        if (resigns != node.ephemerals().isResigned()) {
            node.ephemerals().resign(resigns);
        }
        int callCount = work.calls().servedCount(Drain.REPLACEABLE);
        return now && callCount > 0 ? callCount + " calls of other nodes" : "";
    }

    private String statements() {
        Set<String> running = work.statementIds().get();
        if (statements == null) {
            statements = new HashSet<>(running);
        }
        statements.retainAll(running);
        if (!statements.isEmpty()) {
            return "the statements " + some(statements.stream().sorted().toList());
        }
        List<String> views = work.refreshes().busyViews();
        if (!views.isEmpty()) {
            return "the refresh of " + some(views);
        }
        areInsertsFlushed = areInsertsFlushed || work.asyncInserts().flushQueues(Optional.empty(), FLUSH_WAIT);
        return areInsertsFlushed ? "" : "asynchronous inserts";
    }

    private String parts() {
        List<String> only = others().isEmpty() ? List.of() : copies.find(work.catalog().get());
        return only.isEmpty() ? "" : "a copy of " + some(only);
    }

    private String lastReplica() {
        Topology topology = topology();
        String shard = "shard " + topology.ownShard();
        return "Node " + storage.nodeName() + " is the last " + (others().isEmpty() ? "live replica of " + shard
                : "replica of " + shard + " at work: " + String.join(", ", others()) + " is drained too")
                + ". Once all are stopped, "
                + (topology.isOneShard() ? "no query is answered and nothing is consumed"
                        : "queries and inserts that need the shard fail, and its topic partitions wait")
                + " until one is back. No row is lost as long as the data directory is kept.";
    }

    private Topology topology() {
        return storage.topologies().current();
    }

    /** The other live nodes of the shard. */
    private List<String> others() {
        return topology().own()
                .liveNodes()
                .stream()
                .map(NodeInfo::name)
                .filter(name -> !name.equals(storage.nodeName()))
                .toList();
    }

    private static String some(List<String> all) {
        return String.join(", ", all.subList(0, Math.min(NAMED, all.size())))
                + (all.size() > NAMED ? " and " + (all.size() - NAMED) + " more" : "");
    }
}
