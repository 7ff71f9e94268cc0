package io.millrace.jobs.state;

import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import java.util.Collection;
import java.util.List;

/** What {@code system.jobs} calls the work of a job that is shown as running. Programs read these names, so they never change. */
public enum JobStage {
    READING("reading"), CATCHING_UP("catching up"), COMPARING("comparing"), REPLACING("replacing"), ENDING("ending");

    private final String shownName;

    JobStage(String shownName) {
        this.shownName = shownName;
    }

    public String shownName() {
        return shownName;
    }

    /**
     * Returns the stage that {@code system.jobs} shows for a job: first reading, then catching up or comparing, and at last replacing or
     * ending.
     *
     * @param heads the head znodes of the table logs in which the job has stored its progress
     */
    public static JobStage of(Job job, JobHeads heads) {
        return switch (job.phase()) {
            case READING, HOLDING, COMPARING -> !isFirstRoundOver(job, heads) ? READING
                    : job.kind() == Job.Kind.POPULATE ? CATCHING_UP : COMPARING;
            case REPLACING -> REPLACING;
            case KEEPING_FORMER_TABLE, ROLLED_BACK, DONE, FAILED, CANCELLED -> ENDING;
        };
    }

    /**
     * Whether the job has finished its first pass over the source in some shard, and is in the middle of that pass in none. A shard that
     * has found its source empty does not count as either.
     */
    private static boolean isFirstRoundOver(Job job, JobHeads heads) {
        Collection<TopicShare> shares = job.progress().shares().values();
        List<JobCursor.HeldBlocks> rounds = heads.cursors().flatMap(cursor -> cursor.heldBlocks().stream()).toList();
        boolean isAnyOver = rounds.stream().anyMatch(round -> round.above() > CursorPhase.NO_BLOCK)
                || shares.stream().anyMatch(share -> !share.isInFirstRound());
        return isAnyOver
                && rounds.stream()
                        .noneMatch(round -> round.above() == CursorPhase.NO_BLOCK && round.upTo() > round.above())
                && shares.stream().noneMatch(share -> share.isInFirstRound() && !share.isBetweenRounds());
    }
}
