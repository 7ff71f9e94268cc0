package io.millrace.storage.sweep;

import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A node's role in the deletion: it answers sweepers, and sweeps the disks whose leases it gets. For any thread. */
public final class Sweeps implements AutoCloseable {
    public static final Duration USUAL_GRACE = Duration.ofHours(1);
    private static final int ROUNDS_IN_GRACE = 4;
    private static final long SHORTEST_INTERVAL_MS = 100;
    private static final long LONGEST_INTERVAL_MS = Duration.ofMinutes(15).toMillis();
    /** The longest time between two checks of the lease. */
    private static final long LONGEST_LOOK_MS = 5000;
    /** A round may wait for S3 much longer, and does no harm if it ends late. */
    private static final Duration STOP_TIMEOUT = Duration.ofMillis(200);

    private final ReplicaContext context;
    private final Duration grace;
    private final Map<String, DiskSweep> disks = new TreeMap<>();
    /** By disk, once it is started. */
    private final Map<String, Runnable> stops = new ConcurrentSkipListMap<>();

    /** It answers from now on, also if this node has no cold disk. */
    public Sweeps(ReplicaContext context, Replicas replicas, PeerCalls calls, SweptTables tables, Duration grace,
            Meters meters) {
        this.context = context;
        this.grace = grace;
        new NodeNeeds(context, replicas, tables).serve(calls);
        for (ColdDisk disk : context.store().coldParts().disks()) {
            disks.put(disk.name(), new DiskSweep(disk, new NeedsPoll(context, calls), tables, grace, meters));
        }
        meters.gauges("millrace_cold_objects_to_delete", "Objects on a cold disk that no live node needs.",
                to -> disks.forEach((name, disk) -> to.value((double) disk.state().waitingCount(), "disk", name)));
        meters.gauges("millrace_cold_deletion_held_seconds",
                "For how long deletions on a cold disk have been held back.",
                to -> disks
                        .forEach((name, disk) -> to.value((double) disk.state().heldFor().toSeconds(), "disk", name)));
    }

    /** Starts a thread for each disk, so that one that is unreachable holds up no other. Call it again if ZooKeeper makes it fail. */
    public Sweeps start() {
        Duration interval = Duration
                .ofMillis(Math.clamp(grace.toMillis() / ROUNDS_IN_GRACE, SHORTEST_INTERVAL_MS, LONGEST_INTERVAL_MS));
        Duration look = Duration.ofMillis(Math.min(interval.toMillis(), LONGEST_LOOK_MS));
        Leases leases = new Leases(context.znodes(), context.ephemerals());
        disks.forEach((name, disk) -> {
            if (stops.containsKey(name)) {
                return;
            }
            Hold lease = leases.contend("sweep-" + name, context.fence().node());
            LoopSpec spec = LoopSpec.of("sweep-" + name, "deleting objects of disk " + name, OnFailure.STOP_NODE, look);
            Loop loop = context.loops().create(spec, running -> {
                if (lease.state() == HoldState.HELD) {
                    disk.doRoundIfDue(interval, running::isStopping);
                } else {
                    disk.rest();
                }
            }).start();
            stops.put(name, () -> {
                loop.stop(STOP_TIMEOUT);
                lease.close();
            });
        });
        return this;
    }

    public SweepState stateOf(String disk) {
        return Optional.ofNullable(disks.get(disk)).map(DiskSweep::state).orElse(SweepState.NONE);
    }

    /** What has held the disk's deletions back for longer than the grace period. */
    public Optional<String> warningOf(String disk) {
        SweepState state = stateOf(disk);
        return state.objection().filter(_ -> state.heldFor().compareTo(grace) > 0);
    }

    /** One round on the caller's thread, without the lease. Only while the threads are not started. */
    public void doRound(String disk) {
        Objects.requireNonNull(disks.get(disk)).doRound(() -> false);
    }

    @Override
    public void close() {
        stops.values().forEach(Runnable::run);
    }
}
