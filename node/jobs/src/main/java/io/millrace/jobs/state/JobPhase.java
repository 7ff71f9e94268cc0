package io.millrace.jobs.state;

import io.millrace.coordination.table.CursorPhase;
import java.util.EnumSet;
import java.util.Set;

/**
 * The phase of a whole job. It is not stored: {@link Job#phase} derives it from the job's record. {@link JobZnodes#replacement} lets the
 * record change only into a successor of its phase. Where the job stands in each single log is a {@link CursorPhase}.
 */
public enum JobPhase {
    /** The job reads its source, in repeated passes over the rows that came since the last one. Every job begins in this phase. */
    READING,
    /** A POPULATE from a Kafka table has asked the consumers to fetch nothing, so that it can catch up with their committed offsets. */
    HOLDING,
    /**
     * At least one shard has compared a table with the hidden table that is to replace its rows. The other shards may still be reading, and
     * a rebuild goes on copying new rows.
     */
    COMPARING,
    /** A REPROCESS is replacing table partitions. It fails only if a shard is given up, and no statement can cancel it. */
    REPLACING,
    /** A rebuild has replaced the old table by the new one. Inserts also feed the old table, so that the rebuild can be rolled back. */
    KEEPING_FORMER_TABLE,
    /** The tables of a rebuild are swapped back, and the rebuilt one is about to be dropped. */
    ROLLED_BACK,
    DONE,
    FAILED,
    CANCELLED;

    /** Returns the other phases that a job may have next. */
    public Set<JobPhase> successors() {
        return switch (this) {
            case READING -> EnumSet.of(HOLDING, COMPARING, DONE, FAILED, CANCELLED);
            case HOLDING -> EnumSet.of(READING, DONE, FAILED, CANCELLED);
            case COMPARING -> EnumSet.of(REPLACING, KEEPING_FORMER_TABLE, FAILED, CANCELLED);
            case REPLACING -> EnumSet.of(DONE, FAILED, CANCELLED); // a DROP or a RESTORE may take its tables away
            case KEEPING_FORMER_TABLE -> EnumSet.of(ROLLED_BACK, DONE);
            case ROLLED_BACK -> EnumSet.of(DONE);
            case DONE, FAILED, CANCELLED -> EnumSet.noneOf(JobPhase.class);
        };
    }
}
