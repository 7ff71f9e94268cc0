package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds a merge back until one other live replica has all its sources. That replica can repair the result if the executor's disk
 * is lost; sources that are spread over several replicas would not be enough. One per table; for any thread.
 */
final class SecondCopy {
    /** How long one call may hold its thread, and how long a replica's answer is used. */
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private record Answer(Set<PartId> parts, Deadline expiry) {}

    private final MergeContext context;
    private final TableReplica replica;
    private volatile @Nullable Answer latest;
    /** Set while no replica keeps up: when to merge anyway, and when to forget that. */
    private @Nullable Deadline giveUp;
    private @Nullable Deadline forget;

    SecondCopy(MergeContext context, TableReplica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** Whether the merge may start: there is a copy, no other replica is alive, or none has kept up for a long time. */
    boolean await(List<PartId> sources, Runnable checkpoint) {
        Deadline deadline = context.deadline(MOMENT);
        Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(200));
        while (!ask(sources)) {
            if (missed()) {
                return true;
            }
            if (!retry.pause(deadline)) {
                return false;
            }
            checkpoint.run();
        }
        synchronized (this) {
            giveUp = null;
        }
        return true;
    }

    private boolean ask(List<PartId> sources) {
        Answer known = latest;
        if (known != null && !known.expiry().isPassed() && known.parts().containsAll(sources)) {
            return true;
        }
        List<String> peers = replica.changes().livePeers();
        for (String peer : peers) {
            Set<PartId> parts = replica.changes().localPartsOf(peer);
            if (parts.containsAll(sources)) {
                latest = new Answer(parts, context.deadline(MOMENT));
                return true;
            }
        }
        return peers.isEmpty();
    }

    /** Notes that there is no copy. Returns whether it is time to merge anyway. */
    private synchronized boolean missed() {
        if (giveUp == null || forget == null || forget.isPassed()) {
            giveUp = context.deadline(context.limits().copyWait());
        }
        forget = context.deadline(Duration.ofMinutes(5));
        return giveUp.isPassed();
    }
}
