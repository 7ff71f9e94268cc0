package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What the merges of all tables of a node share.
 *
 * @param coldMergeQueue      of the thread {@code merge-cold}
 * @param mutationThreads keeps one thread free of mutations, so that new parts are still merged
 * @param line            null until merges are shared with other replicas
 */
record MergeContext(ReplicaContext replicas, MergeLimits limits, MemoryBudget memory,
        MergeQueue mergeQueue, MergeQueue coldMergeQueue, MergeHistory history, InsertLoad load,
        Semaphore mutationThreads, MergeMemory planned, AtomicReference<MergeOffers.@Nullable Line> line) {

    long nowNs() {
        return replicas.ticker().nanoTime();
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(replicas.ticker(), timeout);
    }

    void reach(String failpoint) {
        replicas.failpoints().reach(failpoint);
    }

    void sleep(Duration pause) {
        if (!deadline(pause).sleep(pause)) {
            throw new UserException(ErrorCode.ABORTED, "Cancelled merging parts: the thread was interrupted");
        }
    }

    /**
     * Where a new cold part of a table goes. Never into the folder of a former cluster id, which another cluster may share.
     *
     * @throws UserException the disk is not configured here, or is known to be unreachable
     */
    ColdPlace placeOn(String disk, UUID tableId) {
        return placeOn(replicas, disk, tableId);
    }

    static ColdPlace placeOn(ReplicaContext replicas, String disk, UUID tableId) {
        replicas.store().coldParts().disk(disk).requirePresent();
        return ColdPlace.of(disk, Members.readClusterId(replicas.znodes())
                .orElseThrow(() -> new RetriableException("ZooKeeper has no cluster id")), tableId);
    }

    /** The largest merge that the disk has room for. A merge needs twice its size: a scratch file and the result. */
    long roomBytes() {
        return replicas.store().freeBytes() / 2 - history.running().stream().mapToLong(RunningMerge::sourceBytes).sum();
    }
}
