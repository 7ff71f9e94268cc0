package io.millrace.jobs.decision;

import io.millrace.jobs.state.Job;
import java.util.Optional;

/** What a node does about a job that is not at work: the job has ended, or its record and the catalog disagree about it. */
public enum EndingStep {
    /** The job has left nothing behind, so the node stops following it. */
    STOP,
    /** ZooKeeper has lost the job's record, while the catalog has its view or its shadows. The job is recorded as failed. */
    RECORD_LOSS,
    /** The job is running, and this node is still opening its tables. */
    AWAIT_TABLES,
    /** The view or the shadows of a running job were dropped, which cancels the job. */
    CANCEL,
    /** A rebuild can still be rolled back, so its former table stays. */
    KEEP_FORMER_TABLE,
    /** The job has ended, so its view or its shadows are dropped, and its cursors are removed. */
    REMOVE;

    /**
     * Decides the next step. The job and the catalog change in one transaction, so both must be from the same time.
     *
     * @param job empty if ZooKeeper has no record of the job
     * @param isInCatalog whether the catalog has a view or a hidden table of the job
     * @param isRollbackLost whether the former table of a rebuild has missed rows
     */
    public static EndingStep of(Optional<Job> job, boolean isInCatalog, boolean isRollbackLost, long nowMs) {
        if (job.isEmpty()) {
            return isInCatalog ? RECORD_LOSS : STOP;
        }
        return switch (job.get().phase()) {
            case READING, HOLDING, COMPARING, REPLACING -> isInCatalog ? AWAIT_TABLES : CANCEL;
            case KEEPING_FORMER_TABLE, ROLLED_BACK ->
                isInCatalog && !isRollbackLost && nowMs < job.get().end().orElseThrow().keptUntilMs()
                        ? KEEP_FORMER_TABLE
                        : REMOVE;
            case DONE, FAILED, CANCELLED -> isInCatalog ? REMOVE : STOP;
        };
    }
}
