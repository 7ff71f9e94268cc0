package io.millrace.jobs.decision;

import io.millrace.jobs.state.Job;
import java.util.Optional;

/**
 * What a node does about a job (POPULATE, REBUILD or REPROCESS) that it cannot work on: either the job has ended, or its record in
 * ZooKeeper and this node's catalog disagree about whether it runs.
 */
public enum EndingStep {
    /** The job has left nothing behind, so the node stops following it. */
    STOP,
    /** ZooKeeper has lost the job's record, while the catalog has its view or its hidden tables. The job is recorded as failed. */
    RECORD_LOSS,
    /** The job is running, and this node is still opening its tables. */
    AWAIT_TABLES,
    /** The view or the hidden tables of a running job were dropped, which cancels the job. */
    CANCEL,
    /** A rebuild can still be rolled back, so the old table that it has replaced is not dropped yet. */
    KEEP_FORMER_TABLE,
    /** The job has ended, so the node drops its unfinished view or its hidden tables, and removes its progress from the tables' logs. */
    REMOVE;

    /**
     * Decides whether to clean up after a job, cancel it, record it as lost, wait, or stop following it. The job's record and the catalog
     * change in one transaction, so the arguments must be from the same time.
     *
     * @param job empty if ZooKeeper has no record of the job
     * @param isInCatalog whether the catalog has a view or a hidden table of the job
     * @param isRollbackLost whether the old table that a rebuild keeps for a rollback has missed rows, and so is useless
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
