package io.millrace.server.health;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.link.LinkState;
import io.millrace.coordination.link.Links;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.http.NodeHealth;
import io.millrace.server.http.ReplicaDelay;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether queries here see what the cluster has. First the thread {@code startup} waits until everything that the logs have at the start is
 * applied. From then on a part counts as missing if it was known at the start, was damaged here, or has been absent for longer than a fetch
 * usually takes. Parts that no replica within reach has are reported, but leave the node ready: one such part would otherwise take all
 * healthy nodes, and all their tables, out of a load balancer. Any thread may ask.
 */
public final class Readiness implements NodeHealth {
    /** The usual fetch delay: blocks come all the time, and each is here a moment after it was committed elsewhere. */
    private static final long USUAL_NS = TimeUnit.SECONDS.toNanos(10);
    /** A node that starts waits so long for the replica that has its missing parts, which may be starting too. */
    private static final long HOLDER_WAIT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration TABLE_TIMEOUT = Duration.ofSeconds(10);

    private final Ticker ticker;
    private final IntSupplier toleratedParts;
    private volatile String waitingFor = "the node is starting";
    private volatile @Nullable Known known;
    private volatile boolean wasReady;
    private volatile boolean isStopping;
    private volatile OptionalLong drainedAtNs = OptionalLong.empty();
    private volatile Optional<String> rescue = Optional.empty();
    private volatile Supplier<Optional<String>> writeStop = Optional::empty;
    private volatile Supplier<LinkState> links = () -> LinkState.WELL;
    /** Whether the table that was waited for last has an error of its own. Owned by the thread that calls {@link #learn}. */
    private boolean isStuck;
    /** How long tables without a replica are waited for. Owned by the same thread. */
    private Deadline unopenedFor;

    /** The components that are consulted once the node has joined. */
    private record Known(CatalogHolder catalog, Replicas replicas, long learnedAtNs) {}

    /** @param toleratedParts with how many missing ones the node counts as ready */
    public Readiness(Ticker ticker, IntSupplier toleratedParts) {
        this.ticker = ticker;
        this.toleratedParts = toleratedParts;
        this.unopenedFor = Deadline.after(ticker, TABLE_TIMEOUT);
    }

    /** Until the node has joined: why it has not. */
    public void waitingFor(String what) {
        waitingFor = what;
    }

    public String waitingFor() {
        return waitingFor;
    }

    /** A node that cannot write falls behind the cluster. The callback must not block. */
    public void followWriteStop(Supplier<Optional<String>> why) {
        writeStop = why;
    }

    /** Until then the node may lack most rows. */
    public boolean hasBeenReady() {
        return wasReady || missing().isEmpty();
    }

    public boolean isStoreStopped() {
        return writeStop.get().isPresent();
    }

    public void followLinks(Links ofNode) {
        links = ofNode::state;
    }

    /** The node starts again within its process. For the thread that calls {@link #learn}. */
    public void beginAnew() {
        waitingFor = "the node is starting";
        known = null;
        wasReady = false;
        links = () -> LinkState.WELL;
        drainedAtNs = OptionalLong.empty();
        rescue = Optional.empty();
    }

    /** Holds until the node starts again. The message says what was found, and how to leave rescue mode. */
    public void inRescueMode(String message) {
        rescue = Optional.of(message);
    }

    /** Like {@link #stopping}, but it can be taken back. */
    void drain(boolean isDrained) {
        drainedAtNs = isDrained ? OptionalLong.of(ticker.nanoTime()) : OptionalLong.empty();
    }

    /** How much of the handover time for load balancers is left, after what a drain has used. */
    public Duration restOf(Duration handover) {
        OptionalLong since = drainedAtNs;
        return since.isEmpty() ? handover
                : Duration.ofNanos(Math.max(0, handover.toNanos() - (ticker.nanoTime() - since.getAsLong())));
    }

    /** From now on clients are to go to other nodes. */
    public void stopping() {
        isStopping = true;
    }

    /**
     * Waits until all tables and parts are known that the logs name now.
     *
     * @return false when the deadline came first, or nothing is left but tables that cannot go on; to be called again then
     */
    public boolean learn(DdlLog ddl, CatalogHolder catalog, Replicas replicas, Deadline deadline,
            BooleanSupplier isStopping) {
        unopenedFor = Deadline.after(ticker, TABLE_TIMEOUT);
        while (!isLearned(ddl, catalog, replicas)) {
            if (isStuck || isStopping.getAsBoolean() || deadline.isPassed() || !deadline.sleep(PAUSE)) {
                return false;
            }
        }
        known = new Known(catalog, replicas, ticker.nanoTime());
        return true;
    }

    private boolean isLearned(DdlLog ddl, CatalogHolder catalog, Replicas replicas) {
        isStuck = false;
        try {
            long last = ddl.lastIndex().orElse(DdlLog.START);
            long done = catalog.catalog().ddlIndex();
            if (done < last) {
                unopenedFor = Deadline.after(ticker, TABLE_TIMEOUT);
                waitingFor = "the node is catching up with the cluster's table definitions: " + (done + 1) + " of "
                        + (last + 1) + " DDL statements applied";
                return false;
            }
            // The catalog has a table before the table is opened. One that cannot be opened is not waited for long.
            Optional<TableEntry> unopened = catalog.catalog()
                    .tables()
                    .filter(table -> table.kind().has(TableKind.Feature.REPLICA) && !table.isDetached())
                    .filter(table -> replicas.find(table.uuid()).isEmpty())
                    .findFirst();
            if (unopened.isPresent() && !unopenedFor.isPassed()) {
                waitingFor = "table " + unopened.get().name() + " is being opened";
                return false;
            }
            return replicas.all().stream().allMatch(replica -> hasReadLog(replica, catalog.catalog()))
                    && replicas.all().stream().allMatch(replica -> isInZooKeeper(replica, catalog.catalog()));
        } catch (RetriableException | ConflictException e) {
            waitingFor = "the logs in ZooKeeper cannot be read: " + e.getMessage();
            return false;
        }
    }

    private boolean hasReadLog(TableReplica replica, Catalog catalog) {
        String reading = "the log of " + name(catalog, replica.tableId()) + " is being read";
        waitingFor = reading;
        ReplicaSummary view = replica.view();
        if (view.phase().isOver()) {
            return true;
        }
        // A replica that has not compared its disk with the log may only seem to be at its end.
        boolean isRead = view.phase() != ReplicaPhase.REGISTERING && replica
                .awaitApplied(replica.log().lastIndex().orElse(TableLog.START), Deadline.after(ticker, TABLE_TIMEOUT));
        String error = replica.view().lastError();
        if (!isRead && !error.isEmpty() && (view.phase() != ReplicaPhase.REGISTERING || unopenedFor.isPassed())) {
            isStuck = true;
            waitingFor = reading + ": " + error;
        }
        return isRead;
    }

    private boolean isInZooKeeper(TableReplica replica, Catalog catalog) {
        ReplicaSummary view = replica.view();
        if (view.phase() != ReplicaPhase.GONE) {
            return true;
        }
        isStuck = replica.standing().foreignLog().isEmpty(); // else rescue mode or a DROP follows in a moment
        waitingFor = name(catalog, replica.tableId()) + " takes no rows: " + view.lastError();
        return false;
    }

    @Override
    public List<String> missing() {
        Optional<String> cannotWrite = rescue.or(writeStop);
        if (cannotWrite.isPresent()) {
            return List.of("Not ready: " + cannotWrite.get());
        }
        if (isStopping) {
            return List.of("Not ready: the node is stopping");
        }
        if (drainedAtNs.isPresent()) {
            return List.of("Not ready: the node is drained; 'millrace admin drain --undo' takes that back");
        }
        LinkState linked = links.get();
        if (linked.whyUnready().isPresent()) {
            return List.of("Not ready: " + linked.whyUnready().get());
        }
        Known now = known;
        if (now == null) {
            return List.of("Not ready: " + waitingFor);
        }
        List<String> reasons = new ArrayList<>();
        Map<UUID, Missing> missing = missingParts(now,
                fetch -> !fetch.isAbsent() && !isBeyondReach(fetch) && !(wasReady && linked.isSettling()), true);
        int tolerated = toleratedParts.getAsInt();
        if (missing.values().stream().mapToInt(Missing::partCount).sum() > tolerated) {
            missing.forEach((table, parts) -> reasons
                    .add("Not ready: " + name(now.catalog.catalog(), table) + ": " + parts + " missing"));
        }
        if (!wasReady) {
            now.replicas.all()
                    .stream()
                    .filter(replica -> !replica.firstFill().isFilled()
                            && replica.view().phase() == ReplicaPhase.FOLLOWING)
                    .filter(replica -> tolerated == 0 || !replica.firstFill().awaitsOnlyPartsOfJob())
                    .forEach(replica -> reasons.add(
                            "Not ready: " + name(now.catalog.catalog(), replica.tableId()) + " is still being copied"));
        }
        if (!wasReady && tolerated == 0) {
            Map<TableReplica, Long> queued = now.replicas.fetches()
                    .stream()
                    .collect(Collectors.groupingBy(Fetch::table, Collectors.counting()));
            // What has been fetched is seen by queries a moment later. Later on, that is true of every new block.
            now.replicas.all()
                    .stream()
                    .filter(replica -> replica.view().queueSize() > queued.getOrDefault(replica, 0L))
                    // The fetched parts of an overwrite wait for the others, whose node may be down.
                    .filter(replica -> !queued.containsKey(replica)
                            || !replica.storage().index().showsOverwrittenRows())
                    .forEach(replica -> reasons.add("Not ready: " + name(now.catalog.catalog(), replica.tableId())
                            + ": fetched parts are being made visible"));
        }
        if (reasons.isEmpty()) {
            wasReady = true;
        }
        return reasons;
    }

    @Override
    public List<String> unavailable() {
        Known now = known;
        List<String> lines = new ArrayList<>();
        if (now != null) {
            missingParts(now, Fetch::isAbsent, false).forEach((table, parts) -> lines
                    .add("Ready, except for " + name(now.catalog.catalog(), table) + ": " + parts + " on no replica"));
            missingParts(now, fetch -> !fetch.isAbsent() && isBeyondReach(fetch), false).forEach((table, parts) -> lines
                    .add("Ready, except for " + name(now.catalog.catalog(), table) + ": " + parts
                            + " on no replica that can be reached"));
        }
        return lines;
    }

    /** Whether the part can only be on a replica that is stopped or cut off. No node that takes queries could answer better then. */
    private boolean isBeyondReach(Fetch fetch) {
        return fetch.isUnavailable() && (wasReady || ticker.nanoTime() - fetch.queuedAtNs() > HOLDER_WAIT_NS);
    }

    @Override
    public List<ReplicaDelay> replicas() {
        Known now = known;
        if (now == null || rescue.isPresent()) {
            return List.of(new ReplicaDelay("system", "replicas", 0, 0, rescue.orElse("Not known yet: " + waitingFor)));
        }
        Map<UUID, Missing> missing = missingParts(now, _ -> true, true);
        Map<UUID, TableEntry> tables = new HashMap<>();
        now.catalog.catalog().tables().forEach(table -> tables.putIfAbsent(table.uuid(), table));
        List<ReplicaDelay> delays = new ArrayList<>();
        for (TableReplica replica : now.replicas.all()) {
            Missing parts = missing.get(replica.tableId());
            String reason = replica.view().reason();
            String problem = !reason.isEmpty() ? "Replication delay is unknown: " + reason
                    : parts == null ? "" : parts + " missing";
            long delaySeconds = parts == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(ticker.nanoTime() - parts.sinceNs);
            Optional.ofNullable(tables.get(replica.tableId()))
                    .ifPresent(table -> delays
                            .add(new ReplicaDelay(table.database(), table.name().name(), delaySeconds, delaySeconds,
                                    problem)));
        }
        return delays;
    }

    private Map<UUID, Missing> missingParts(Known now, Predicate<Fetch> which, boolean withUnqueued) {
        long nowNs = ticker.nanoTime();
        Map<UUID, Missing> missing = new HashMap<>();
        Set<PartId> queued = new HashSet<>();
        for (Fetch fetch : now.replicas.fetches()) {
            queued.add(fetch.part().partId());
            boolean counts = fetch.queuedAtNs() - now.learnedAtNs <= 0 || nowNs - fetch.queuedAtNs() > USUAL_NS
                    || fetch.isAbsent() || fetch.table().storage().index().hasHole(fetch.part());
            if (counts && which.test(fetch) && !fetch.isCovered()) {
                missing.merge(fetch.table().tableId(), new Missing(1, fetch.part().rowCount(), fetch.queuedAtNs()),
                        Missing::and);
            }
        }
        if (withUnqueued) {
            // Queries fail as soon as a part has left a hole, and its fetch is queued only afterwards.
            for (TableReplica replica : now.replicas.all()) {
                PartIndex index = replica.storage().index();
                index.absent()
                        .stream()
                        .filter(part -> index.hasHole(part) && !queued.contains(part.partId()))
                        .forEach(part -> missing.merge(replica.tableId(), new Missing(1, part.rowCount(), nowNs),
                                Missing::and));
            }
        }
        Stream.concat(now.catalog.catalog().stagedTables(), now.catalog.catalog().shadows())
                .forEach(table -> missing.remove(table.uuid())); // no query reads them
        return missing;
    }

    static String name(Catalog catalog, UUID table) {
        return catalog.byUuid(table).map(entry -> entry.name().toString()).orElse("table " + table);
    }

    /** Parts of one table that are not here, and since when. */
    private record Missing(int partCount, long rowCount, long sinceNs) {
        Missing and(Missing other) {
            return new Missing(partCount + other.partCount, rowCount + other.rowCount,
                    sinceNs - other.sinceNs < 0 ? sinceNs : other.sinceNs);
        }

        @Override
        public String toString() {
            return partCount + (partCount == 1 ? " part with " : " parts with ") + rowCount + " rows "
                    + (partCount == 1 ? "is" : "are");
        }
    }
}
