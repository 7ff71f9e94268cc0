package io.millrace.storage.background;

import io.millrace.coordination.time.Deadline;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * What the merges of all tables of a node share.
 *
 * @param mutationThreads keeps one thread free of mutations, so that new parts are still merged
 */
record MergeContext(ReplicaContext replicas, MergeLimits limits, MemoryBudget memory,
        MergeAgenda agenda, MergeHistory history, InsertLoad load, Semaphore mutationThreads, MergeMemory planned) {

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

    /** The largest merge that the disk has room for. A merge needs twice its size: a scratch file and the result. */
    long roomBytes() {
        return replicas.store().freeBytes() / 2 - history.running().stream().mapToLong(RunningMerge::sourceBytes).sum();
    }
}
