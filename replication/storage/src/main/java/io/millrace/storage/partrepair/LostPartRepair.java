package io.millrace.storage.partrepair;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The threads that repair a node's parts. {@code recovery} takes the large and the merged ones, one at a time, because each may fill the
 * memory of a whole block. A small block costs round trips rather than memory, and a node that is cut off leaves dozens in each table. So
 * the threads {@code recovery-<i>} repair those of different tables at the same time. Close it before the merges.
 */
public final class LostPartRepair implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final int SMALL_THREADS = 8;
    private static final long SMALL_MESSAGES = 1000;

    private final RepairContext context;
    private final Replicas replicas;
    private final Merges merges;
    private final Loop ofLarge;
    private final List<Loop> ofSmall;
    /** Owned by the thread {@code recovery}, which starts the others when they are first needed. */
    private boolean hasStartedOthers;

    /** @param maxWait how long a merged part is left to a repair, and a loss stays unconfirmed; other waits are fractions of it */
    public LostPartRepair(ReplicaContext node, Replicas replicas, Merges merges, BlockReplay replay, Duration maxWait,
            Meters meters) {
        this.context = new RepairContext(node, replay, maxWait,
                meters.counter("millrace_rebuilt_parts_total",
                        "Parts that this node has read from Kafka again, because no replica had them."));
        this.replicas = replicas;
        this.merges = merges;
        this.ofSmall = IntStream.range(0, SMALL_THREADS)
                .mapToObj(index -> node.loops()
                        .create(specOf("recovery-" + index).startingAtOnce(),
                                roundsOf(fetch -> isSmall(fetch.part()) && threadOf(fetch) == index)))
                .toList();
        RepairRounds large = roundsOf(fetch -> !isSmall(fetch.part()));
        this.ofLarge = node.loops().create(specOf("recovery"), running -> {
            startOthersIfNeeded();
            large.run(running);
        }).start();
    }

    private static LoopSpec specOf(String name) {
        return LoopSpec.of(name, "recovering parts", OnFailure.STOP_NODE, INTERVAL);
    }

    private RepairRounds roundsOf(Predicate<Fetch> isOwn) {
        return new RepairRounds(context, merges, () -> replicas.fetches().stream().filter(isOwn).toList());
    }

    private void startOthersIfNeeded() {
        if (!hasStartedOthers && replicas.fetches().stream().anyMatch(Fetch::isUnavailable)) {
            hasStartedOthers = true;
            ofSmall.forEach(Loop::start);
        }
    }

    private static boolean isSmall(PartFact part) {
        return part.level() == 0 && PartReplay.messageCountOf(part) <= SMALL_MESSAGES;
    }

    /** All small blocks of a table go to the same thread, so that only one thread reads the table's log for them. */
    private static int threadOf(Fetch fetch) {
        return Math.floorMod(fetch.table().tableId().hashCode(), SMALL_THREADS);
    }

    @Override
    public void close() {
        Deadline end = context.deadline(STOP_TIMEOUT);
        ofSmall.forEach(Loop::signalStop);
        ofLarge.stop(STOP_TIMEOUT);
        ofSmall.forEach(loop -> loop.stop(Duration.ofNanos(Math.max(0, end.remainingNs()))));
    }
}
