package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.sweep.Sweeps;
import io.millrace.storage.sweep.SweptTables;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Moves parts to a bucket and back, and sweeps the bucket. No object may go while the log or a replica's queries need it, and in the end
 * the bucket has just what the log names. One thread.
 */
final class ColdWork implements SweptTables {
    private static final String DISK = "s3";
    private static final long MS = 1_000_000;

    private final World world;
    private final Dice dice;
    private final MemoryObjects bucket;
    private final Duration grace;
    private final Set<String> deleted = new HashSet<>();
    /** By failpoint. Stalls at all of them would hide each other. */
    private final Map<String, Boolean> stalls = new HashMap<>();

    ColdWork(World world) {
        this.world = world;
        this.dice = world.dice("cold");
        this.bucket = new MemoryObjects(() -> world.clock().millis());
        // A long world would be all rounds otherwise.
        this.grace = Duration.ofMillis(world.plan().chaos().toMillis() / 10 + dice.spread(300, 3_000));
        bucket.beforeEach(this::request);
    }

    boolean isOn() {
        return world.plan().has(FaultKind.COLD);
    }

    /** Before the store's tables are opened. */
    ColdDisks openDisks(PartStore store, SimulatedThreads threads) {
        ColdDisks disks = new ColdDisks(
                List.of(ColdDisk.open(DISK, bucket.at(""), Optional.empty(), threads, threads)));
        store.coldParts().use(disks);
        return disks;
    }

    Sweeps sweepsOf(NodeProcess process, ReplicaContext context, PeerCalls calls) {
        return new Sweeps(context, process.replicas(), calls, this, grace, Meters.NONE);
    }

    @Override
    public Set<UUID> stored() {
        return Tables.TARGETS.stream().map(Tables.Target::id).collect(Collectors.toSet());
    }

    @Override
    public Map<UUID, List<TablePath>> logsOf(Set<UUID> tables) {
        return Tables.TARGETS.stream().collect(Collectors.toMap(Tables.Target::id, target -> List.of(target.path())));
    }

    void start() {
        if (isOn() && world.isChaos()) {
            long meanMs = world.plan().chaos().toMillis() / 25;
            world.fibers().after(dice.spread(meanMs / 10, meanMs * 3) * MS, () -> {
                world.nodes()
                        .get(dice.next31() % world.nodes().size())
                        .ifUp(process -> process.spawn("move", () -> move(process)));
                start();
            });
        }
    }

    private void move(NodeProcess process) {
        Tables.Target target = Tables.TARGETS.get(dice.next31() % Tables.TARGETS.size());
        List<PartRecord> parts = process.table(target).storage().partSet();
        if (parts.isEmpty()) {
            return;
        }
        PartFact part = parts.get(dice.next31() % parts.size()).fact();
        try {
            if (process.merges()
                    .find(target.id())
                    .orElseThrow()
                    .relocate(part.partId(), Optional.of(DISK).filter(_ -> !part.isCold()),
                            _ -> {}) == Relocation.Outcome.MOVED) {
                world.fired(FaultKind.COLD);
            }
        } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
            world.trace(process.process(), "a move failed: " + e.getMessage());
        }
    }

    /** Now and then one thread stands still for longer than the grace period, while its node goes on answering sweepers. */
    void reached(String failpoint) {
        if (isOn() && world.isChaos() && failpoint.matches("(relocate|upload|tail|sweep)[.].*")
                && stalls.computeIfAbsent(failpoint, _ -> dice.oneIn(5)) && dice.oneIn(3)) {
            world.fibers().delay(grace.toNanos() * dice.between(2, 3));
        }
    }

    /** A request takes a moment, in which its process can die or stand still. */
    private void request(String operation, String key) {
        if (!world.fibers().isInFiber()) {
            return;
        }
        world.fibers()
                .delay(world.strikes(FaultKind.S3_SLOW, dice) ? dice.spread(100, 20_000) * MS
                        : dice.between(200_000, 20_000_000));
        if (world.strikes(FaultKind.S3_FAILS, dice)) {
            throw new UserException(ErrorCode.S3_ERROR, "Cannot " + operation + " " + key);
        }
        if (operation.equals("delete") && key.endsWith(ColdPlace.SUFFIX)) {
            world.trace("the object " + key + " is deleted");
            deleted.add(key);
            world.judge(() -> requireUnread(key));
        }
    }

    /** A replica with an empty disk replays the log, and meets parts that were condemned before it came. */
    private void requireUnread(String key) {
        if (!world.counts().hasFired(Set.of(FaultKind.DISK_WIPED))) {
            world.nodes().forEach(node -> node.ifUp(process -> {
                if (process.store().coldParts().needed().stream().anyMatch(part -> key.contains(part.toString()))) {
                    throw new Violation(Violation.Kind.LOST_WRITE, key + " is deleted while " + node + " needs it");
                }
            }));
        }
    }

    /** After each event. */
    void look() {
        if (!deleted.isEmpty()) {
            named().stream().filter(deleted::contains).findFirst().ifPresent(key -> {
                throw new Violation(Violation.Kind.LOST_WRITE, "the log names " + key + ", which is deleted");
            });
        }
    }

    private Set<String> named() {
        Set<String> keys = new TreeSet<>();
        for (TableModel model : world.auditor().tables()) {
            model.parts().forEach((id, part) -> part.fact().cold().ifPresent(place -> keys.add(place.key(id))));
        }
        return keys;
    }

    /** What must still happen in the calm. */
    List<String> unfinished() {
        List<String> open = new ArrayList<>(bucket.at("").unfinished(""));
        Set<String> there = bucket.keys()
                .stream()
                .filter(key -> key.endsWith(ColdPlace.SUFFIX))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!there.equals(named())) {
            open.add("the bucket has " + there + ", and the log names " + named());
        }
        world.nodes().forEach(node -> node.ifUp(process -> {
            if (process.store().coldParts().disks().stream().anyMatch(ColdDisk::isAway)) {
                open.add("the bucket is away for " + node);
            }
        }));
        return open;
    }
}
