package io.millrace.rebalance.run;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.rebalance.run.Rebalance.Progress;
import io.millrace.rebalance.run.Rebalance.RemovedShard;
import io.millrace.rebalance.run.Rebalance.State;
import io.millrace.rebalance.run.RebalanceStep.Kind;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 2 to 5 of one rebalance, for as long as this node has the lease. Owned by the thread that runs it. */
final class RebalanceRun {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceRun.class);
    /** How often the progress is written, which is also when a stop or a new rate is noticed. */
    private static final Duration TELL_EVERY = Duration.ofMillis(500);
    private static final Duration NAP = Duration.ofMillis(100);
    /** A table that has strays again after this many repairs is being written against its placement. */
    private static final int MOST_MENDINGS = 3;
    /** Keeps the znode well below ZooKeeper's limit. */
    private static final int MOST_REFUSAL_CHARS = 100_000;

    private final RebalanceZnode znode;
    private final RebalanceSite site;
    private final Ticker ticker;
    private final String node;
    private final BooleanSupplier isRunner;
    private final Retry retry = Retry.doubling(Duration.ofMillis(100), Duration.ofSeconds(5));
    /** Tables that all planned steps were taken for. Their parts are not evened out again, or ingestion might never let the run end. */
    private final Set<UUID> evened = new HashSet<>();
    /** What a table had on a leaving shard before the last step that was to take all its parts. */
    private final Map<TableOnShard, Long> emptiedBytes = new HashMap<>();
    private final Map<UUID, Integer> mendings = new HashMap<>();
    private final Map<UUID, String> lastRefusal = new HashMap<>();
    private final Map<UUID, RefusedTable> givenUp = new LinkedHashMap<>();
    private final Set<String> sealed = new HashSet<>();
    private final List<RemovedShard> removed;
    /** By the last plan, to all targets together. */
    private Map<TableOnShard, Long> leavingBytes = Map.of();
    private Rebalance rebalance;
    private int moveCount;
    private long movedBytes;
    private long sentBytes;
    private long plannedBytes;
    private String activity = "planning";
    private String waitingFor = "";
    private Deadline nextTelling;
    /** Bytes sent for which the rate limit has not waited yet. */
    private double owedBytes;
    private long paidUpToNs;

    private record TableOnShard(UUID table, String shard) {
        static TableOnShard sourceOf(RebalanceStep step) {
            return new TableOnShard(step.table(), step.from());
        }
    }

    /** The rebalance was stopped, or this node is not its runner any more. */
    private static final class Dismissed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    RebalanceRun(Rebalance rebalance, RebalanceZnode znode, RebalanceSite site, Ticker ticker, String node,
            BooleanSupplier isRunner) {
        this.rebalance = rebalance;
        this.znode = znode;
        this.site = site;
        this.ticker = ticker;
        this.node = node;
        this.isRunner = isRunner;
        moveCount = rebalance.progress().moveCount();
        movedBytes = rebalance.progress().movedBytes();
        plannedBytes = rebalance.progress().leftBytes() + rebalance.progress().sentBytes();
        removed = new ArrayList<>(rebalance.progress().removed());
        nextTelling = Deadline.after(ticker, Duration.ZERO);
        paidUpToNs = ticker.nanoTime();
    }

    /** Returns when the rebalance is over, or is another node's. */
    void run() {
        try {
            boolean isOver = false;
            while (!isOver) {
                try {
                    isOver = round();
                } catch (RetriableException | UnknownOutcomeException | ConflictException | UserException e) {
                    pause(String.valueOf(e.getMessage()));
                }
            }
        } catch (Dismissed e) {
            LOG.info("This node runs the rebalance no longer");
        }
    }

    /** @return whether the rebalance is over */
    private boolean round() {
        activity = "planning";
        ZnodeOp sameCatalog = site.checkOfCatalog();
        RebalancePlan plan = site.plan(rebalance.tables(), this::pace); // step 2
        leavingBytes = plan.steps()
                .stream()
                .collect(Collectors.toMap(TableOnShard::sourceOf, RebalanceStep::sizeBytes, Long::sum));
        boolean canAllLeave = rebalance.tables().isEmpty() && plan.refusals().isEmpty() && plan.waits().isEmpty()
                && givenUp.isEmpty();
        Map<UUID, List<RebalanceStep>> due = plan.steps()
                .stream()
                .filter(step -> !givenUp.containsKey(step.table()))
                .filter(step -> step.kind() != Kind.PARTS || !evened.contains(step.table()))
                .filter(step -> canAllLeave || !isRefilled(step))
                .collect(Collectors.groupingBy(RebalanceStep::table, LinkedHashMap::new, Collectors.toList()));
        plannedBytes = due.values().stream().flatMap(List::stream).mapToLong(RebalanceStep::sizeBytes).sum();
        if (!due.isEmpty()) {
            List<String> failures = new ArrayList<>();
            due.forEach((table, steps) -> takeAll(table, steps).ifPresent(failures::add)); // steps 3 and 4
            failures.stream().findFirst().ifPresent(this::pause);
            return false;
        }
        if (!plan.waits().isEmpty()) {
            pause(plan.waits().getFirst());
            return false;
        }
        if (rebalance.tables().isEmpty() && !plan.removable().isEmpty()) {
            remove(plan.removable().getFirst(), sameCatalog); // step 5
            return false;
        }
        finish(plan);
        return true;
    }

    /** A table that has to stay for now may fill others through its views, and they would be moved without an end. */
    private boolean isRefilled(RebalanceStep step) {
        TableOnShard source = TableOnShard.sourceOf(step);
        return step.kind() == Kind.ALL_PARTS
                && leavingBytes.getOrDefault(source, 0L) >= emptiedBytes.getOrDefault(source, Long.MAX_VALUE);
    }

    /** @return why not all were taken */
    private Optional<String> takeAll(UUID table, List<RebalanceStep> steps) {
        String name = steps.getFirst().tableName();
        long straySteps = steps.stream().filter(step -> step.kind() == Kind.STRAYS).count();
        if (straySteps > 0 && mendings.getOrDefault(table, 0) == MOST_MENDINGS) {
            givenUp.put(table, new RefusedTable(name, "Rows keep arriving on other shards than its sharding key says."
                    + " Let all inserts and views write to its Distributed table"));
            return Optional.empty();
        }
        try {
            for (RebalanceStep step : steps) {
                take(step);
                if (step.kind() == Kind.STRAYS && --straySteps == 0) {
                    mendings.merge(table, 1, Integer::sum);
                }
            }
            evened.add(table);
            return Optional.empty();
        } catch (UserException e) {
            // A single refusal may come from an outdated plan; the same one twice gives the table up.
            if (e.code().name().equals(lastRefusal.put(table, e.code().name()))) {
                givenUp.put(table, new RefusedTable(name, String.valueOf(e.getMessage())));
            }
            return Optional.of(name + ": " + e.getMessage());
        } catch (RetriableException | UnknownOutcomeException | ConflictException e) {
            return Optional.of(name + ": " + e.getMessage());
        }
    }

    private void take(RebalanceStep step) {
        activity = step.describe();
        pace(0);
        try {
            long bytes = site.take(step, this::pace);
            LOG.info("Rebalanced {} ({} bytes)", activity, bytes);
            movedBytes += bytes;
            moveCount += step.from().isEmpty() ? 0 : 1;
            plannedBytes -= step.sizeBytes();
        } finally {
            sentBytes = 0;
        }
        if (step.kind() == Kind.ALL_PARTS) {
            TableOnShard source = TableOnShard.sourceOf(step);
            emptiedBytes.put(source, leavingBytes.getOrDefault(source, 0L));
        }
        waitingFor = "";
        lastRefusal.remove(step.table());
        retry.reset();
    }

    /** The plan that finds the shard empty must be made after the seal. */
    private void remove(String shard, ZnodeOp sameCatalog) {
        activity = "removing shard " + shard;
        if (!sealed.contains(shard)) {
            site.seal(shard, this::pace);
            sealed.add(shard);
            return;
        }
        // After a stop the user may keep the shard, and it has rows again by the time that a slow runner gets here.
        removed.add(site.remove(shard, sameCatalog, znode.checkOfRunning(rebalance.id()).orElseThrow(Dismissed::new)));
        LOG.info("Shard {} is empty, and is removed from the cluster", shard);
        tell(State.RUNNING, List.of());
    }

    private void finish(RebalancePlan plan) {
        plan.steps()
                .stream()
                .filter(this::isRefilled)
                .forEach(step -> givenUp.putIfAbsent(step.table(), new RefusedTable(step.tableName(),
                        "Rows keep arriving on shard " + step.from()
                                + ". Move the tables whose views write to it, too")));
        List<RefusedTable> all = Stream.concat(plan.refusals().stream(), givenUp.values().stream()).toList();
        all.forEach(refusal -> LOG.warn("The rebalance leaves {} where it is: {}", refusal.table(), refusal.reason()));
        activity = "";
        waitingFor = "";
        tell(all.isEmpty() ? State.DONE : State.INCOMPLETE, shortened(all));
        LOG.info("The rebalance is over: {} moves, {} bytes, {} tables refused", moveCount, movedBytes, all.size());
    }

    private static List<RefusedTable> shortened(List<RefusedTable> all) {
        long chars = 0;
        for (int i = 0; i < all.size(); i++) {
            chars += RefusedTable.CODEC.text(all.get(i)).length();
            if (chars > MOST_REFUSAL_CHARS) {
                return Stream
                        .concat(all.stream().limit(i), Stream.of(new RefusedTable((all.size() - i) + " more tables",
                                "'millrace admin rebalance' lists them")))
                        .toList();
            }
        }
        return all;
    }

    private void pause(String reason) {
        if (!reason.equals(waitingFor)) {
            LOG.info("The rebalance waits: {}", reason);
        }
        waitingFor = reason;
        Deadline end = Deadline.after(ticker, retry.nextPause());
        while (!end.isPassed()) {
            nap(end);
        }
    }

    /** Returns when the rate allows more. Idle time earns no credit, so there are no bursts. */
    private void pace(long moreBytes) {
        pay();
        sentBytes += moreBytes;
        owedBytes += (double) moreBytes;
        if (moreBytes > 0) {
            waitingFor = "";
        }
        lookUp();
        for (pay(); owedBytes >= 1; pay()) {
            nap(Deadline.after(ticker,
                    Duration.ofNanos((long) Math.ceil(owedBytes * 1e9 / (double) rebalance.bytesPerSecond()))));
        }
    }

    private void pay() {
        long nowNs = ticker.nanoTime();
        double paidBytes = (double) (nowNs - paidUpToNs) * (double) rebalance.bytesPerSecond() / 1e9;
        owedBytes = rebalance.bytesPerSecond() == 0 ? 0 : Math.max(0, owedBytes - paidBytes);
        paidUpToNs = nowNs;
    }

    private void nap(Deadline end) {
        if (!end.sleep(NAP)) {
            throw new Dismissed();
        }
        lookUp();
    }

    private void lookUp() {
        if (!isRunner.getAsBoolean()) {
            throw new Dismissed();
        }
        if (nextTelling.isPassed()) {
            nextTelling = Deadline.after(ticker, TELL_EVERY);
            try {
                tell(State.RUNNING, List.of());
            } catch (RetriableException | UnknownOutcomeException e) {
                LOG.debug("The progress of the rebalance is reported later: {}", e.getMessage());
            }
        }
    }

    private void tell(State state, List<RefusedTable> refusals) {
        Progress progress = new Progress(node, moveCount, movedBytes, sentBytes, Math.max(0, plannedBytes - sentBytes),
                activity,
                waitingFor, refusals, removed);
        String id = rebalance.id();
        rebalance = znode.update(
                stored -> stored.map(it -> it.id().equals(id) && it.isRunning() ? it.with(state, progress) : it))
                .filter(it -> it.id().equals(id) && it.state() == state)
                .orElseThrow(Dismissed::new);
    }
}
