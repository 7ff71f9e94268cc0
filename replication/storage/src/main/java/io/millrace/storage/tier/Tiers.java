package io.millrace.storage.tier;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of a node whose policy has a cold disk, and the thread {@code move} that moves their parts. It is a thread of its own, so
 * that a slow object store holds up no merge and no TTL. For any thread.
 */
public final class Tiers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tiers.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final ReplicaContext context;
    private final Merges merges;
    private final StoragePolicies policies;
    private final DiskMoves moves;
    private final Map<UUID, TieredTable> tables = new ConcurrentHashMap<>();
    private final Set<UUID> stopped = ConcurrentHashMap.newKeySet();
    private final Loop loop;
    /** Owned by the thread. */
    private Deadline nextPressureCheck;

    /** @param context its clock decides what is due */
    public Tiers(ReplicaContext context, Merges merges, StoragePolicies policies, Meters meters) {
        this.context = context;
        this.merges = merges;
        this.policies = policies;
        this.moves = new DiskMoves(context, policies.maxBytesPerSecond(), meters);
        this.loop = context.loops()
                .create(
                        LoopSpec.of("move", "moving parts to another disk", OnFailure.STOP_NODE, INTERVAL)
                                .startingAtOnce(),
                        running -> running.pauseFor(doWork() ? Duration.ZERO : INTERVAL));
        this.nextPressureCheck = Deadline.after(context.ticker(), Duration.ZERO);
    }

    public StoragePolicies policies() {
        return policies;
    }

    public DiskMoves moves() {
        return moves;
    }

    /**
     * Takes a new table, or a new version of one. A move that runs under the former rules is cancelled.
     *
     * @param rules empty if its parts stay where they are
     */
    public void follow(TableReplica replica, Optional<TierRules> rules) {
        rules.ifPresentOrElse(given -> tables.put(replica.tableId(), new TieredTable(this, replica, given)),
                () -> tables.remove(replica.tableId()));
    }

    /** The table was detached or dropped. */
    public void forget(UUID table) {
        tables.remove(table);
        stopped.remove(table);
    }

    /** While it is stopped, this node moves no part of the table. Other replicas take over. */
    public void setStopped(UUID table, boolean isStopped) {
        if (isStopped) {
            stopped.add(table);
        } else {
            stopped.remove(table);
        }
    }

    /** Empty unless the table's policy has a cold disk. */
    public Optional<MoveBacklog> backlogOf(UUID table) {
        return Optional.ofNullable(tables.get(table)).map(TieredTable::backlog);
    }

    /** For one statement. */
    public RequestedMove request(TableReplica replica, TableMerges table, Allowance allowance) {
        return new RequestedMove(this, replica, table, allowance);
    }

    boolean isStopped(UUID table) {
        return loop.isStopping() || stopped.contains(table);
    }

    boolean isRunning(TieredTable table) {
        return !isStopped(table.id()) && table.equals(tables.get(table.id()));
    }

    long nowSeconds() {
        return context.links().clock().instant().getEpochSecond();
    }

    long nowNs() {
        return context.ticker().nanoTime();
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(context.ticker(), timeout);
    }

    /** Starts the thread, if there is a cold disk. */
    public void start() {
        if (!policies.coldDisks().isEmpty()) {
            loop.start();
        }
    }

    /** One round of the thread. Returns whether a part was moved. */
    public boolean doWork() {
        boolean hasMoved = false;
        for (TieredTable table : tables.values()) {
            TableMerges open = table.needsVisit(nowSeconds()) ? merges.find(table.id()).orElse(null) : null;
            if (open != null && !loop.isStopping()) {
                try (Allowance allowance = merges.newAllowance()) {
                    hasMoved |= table.visit(open, allowance);
                }
            }
        }
        if (nextPressureCheck.isPassed()) {
            nextPressureCheck = deadline(policies.quiet());
            crowdOut();
        }
        return hasMoved;
    }

    private void crowdOut() {
        List<TieredTable> all = List.copyOf(tables.values());
        DiskRoom room = context.store().room();
        DiskPressure disk = new DiskPressure(room.freeBytes(), room.totalBytes());
        List<DiskPressure.Offer> offers = all.stream()
                .filter(table -> disk.isBelow(table.moveFactor()) && !isStopped(table.id()))
                .map(table -> table.offer(nowSeconds()))
                .toList();
        Set<PartId> chosen = offers.isEmpty() ? Set.of()
                : disk.without(all.stream().mapToLong(table -> table.leavingBytes(context.store().events())).sum())
                        .choose(offers);
        all.forEach(table -> table.crowdOut(chosen));
    }

    /** Cancels the running moves and waits briefly for the thread. */
    @Override
    public void close() {
        if (!loop.stop(STOP_TIMEOUT)) {
            LOG.info("A move still waits for another server; it will end in the background");
        }
    }
}
