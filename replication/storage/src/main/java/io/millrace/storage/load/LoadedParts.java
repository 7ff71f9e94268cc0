package io.millrace.storage.load;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Step 4: waits until this node's replica has the parts that were loaded. For any thread. */
public record LoadedParts(String name, TableReplica replica) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** How long to wait for a part that no live replica has. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(20);
    /** A fetch that brings less than this in a second counts as stuck. */
    private static final long SLOWEST_BYTES = 1 << 20;

    /**
     * Waits as long as entries or parts keep coming.
     *
     * @param checkpoint runs several times a second, and may throw
     */
    public void await(long logIndex, Runnable checkpoint) {
        ReplicaContext context = replica.changes().context();
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200));
        ReplicaSummary before = replica.view();
        Deadline deadline = stuckAt();
        while (!replica.changes().holds(0, logIndex)) {
            checkpoint.run();
            ReplicaSummary now = replica.view();
            requireOpen(now);
            if (now.appliedIndex() != before.appliedIndex() || now.queueSize() != before.queueSize()) {
                before = now;
                deadline = stuckAt();
            }
            if (isOneLost() || !retry.pause(deadline)) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Replica " + replica.replica() + " of " + name
                        + " does not get " + now.queueSize()
                        + " of the restored parts; " + whyTheyLack());
            }
        }
        requireOpen(replica.view()); // last: a closed table lacks nothing
        context.failpoints().reach(LoadFailpoints.AFTER_FETCH);
    }

    private String whyTheyLack() {
        List<PartFact> cold = replica.storage().index().absentColdParts();
        if (!cold.isEmpty()) {
            return replica.changes().whyAbsent(cold.getFirst());
        }
        DiskRoom room = replica.changes().context().store().room();
        return "the node that loaded them may be gone"
                + room.refusal(largestMissingBytes(), 0).map(why -> ". " + why).orElse("");
    }

    private void requireOpen(ReplicaSummary now) {
        if (now.phase().isOver()) {
            throw new UserException(ErrorCode.ABORTED, "Table " + name + " was dropped, or the node is stopping");
        }
    }

    private boolean isOneLost() {
        return missing().limit(1).anyMatch(part -> replica.changes().isUnavailable(part.partId(), LOST_AFTER));
    }

    private Deadline stuckAt() {
        return Deadline.after(replica.changes().context().ticker(),
                TIMEOUT.plusSeconds(largestMissingBytes() / SLOWEST_BYTES));
    }

    /** Of a cold part only the tail is fetched. */
    private long largestMissingBytes() {
        return missing().filter(part -> !part.isCold()).mapToLong(PartFact::sizeBytes).max().orElse(0);
    }

    private Stream<PartFact> missing() {
        return replica.storage().partSet().stream().filter(part -> !part.state().hasBytes()).map(PartRecord::fact);
    }
}
