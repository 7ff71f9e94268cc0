package io.millrace.jobs.decision;

import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides the next step of a POPULATE or a rebuild whose source is a MergeTree table.
 *
 * @param own the source's log in this node's shard
 * @param sourceLogs the source's logs in all shards that the cluster has now
 * @param allHeads gives the head znodes, which hold the job's progress, of those logs and of any other log that the job has begun to read.
 *     That takes a request for each shard, so it is called at most once, and only if this shard has nothing to do by itself
 */
public record LogDecision(Job job, HeadAndEnd own, List<TablePath> sourceLogs, Supplier<JobHeads> allHeads,
        Timeouts timeouts) {
    /**
     * Returns what this node does next for the job: read more of the source, compare, make inserts wait or let them go on, make the job
     * take effect, or wait.
     *
     * @throws UserException INCORRECT_DATA (117) if the source's log has lost the job's progress, so that the job cannot know what it has
     *     read
     */
    public JobStep next() {
        JobCursor cursor = own.marks().cursorOf(job.mark()).orElse(null);
        if (cursor == null) {
            if (job.logs().contains(own.log())) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "The log " + own.log() + " has lost the progress of the job");
            }
            return new JobStep.StartInLog(own);
        }
        return switch (cursor.phase()) {
            case CursorPhase.Opening _ -> new JobStep.BoundRound(own, cursor);
            case CursorPhase.Reading _ -> new JobStep.CopyParts(cursor);
            case CursorPhase.BetweenRounds last -> betweenRounds(cursor, last);
            // The job has taken effect since its record was read, so there is nothing left to read.
            case CursorPhase.Sealed _,CursorPhase.DualWrite _,CursorPhase.RollbackLost _ -> new JobStep.Wait();
        };
    }

    private JobStep betweenRounds(JobCursor cursor, CursorPhase.BetweenRounds last) {
        if (cursor.isNearEnd() && awaitsComparison(own.log())) {
            return new JobStep.CompareRebuild(own, cursor);
        }
        String freeze = own.marks().freezeOf(job.mark());
        boolean needsRound = freeze.isEmpty() ? !cursor.isNearEnd() : !freeze.equals(last.freeze());
        if (needsRound) {
            return new JobStep.OpenRound(own, cursor);
        }
        JobHeads heads = allHeads.get();
        Optional<JobStep> ofAllLogs = heads.hasAll(sourceLogs) ? stepOfAllLogs(heads) : Optional.empty();
        if (ofAllLogs.isPresent()) {
            return ofAllLogs.get();
        }
        if (freeze.isEmpty()) {
            return timeouts.isRoundDue() ? new JobStep.OpenRound(own, cursor) : new JobStep.Wait();
        }
        // Inserts are let in only where this node has seen the overdue freeze, because the other logs were read later and may have a new
        // one. The next step finds that the logs differ, and lets inserts into the rest.
        return timeouts.isFreezeOverdue()
                ? new JobStep.Thaw(new JobHeads(job.mark(), new TreeMap<>(Map.of(own.log(), own.head()))))
                : new JobStep.Wait();
    }

    /**
     * Returns the step that concerns the source in all shards at once: making inserts wait, letting them go on, or making the job take
     * effect. The result is empty while some shard is not ready. The node that finishes last takes the step for all shards.
     */
    private Optional<JobStep> stepOfAllLogs(JobHeads heads) {
        Set<String> freezes = heads.marks().map(marks -> marks.freezeOf(job.mark())).collect(Collectors.toSet());
        if (freezes.size() > 1) {
            return Optional.of(new JobStep.Thaw(heads)); // inserts go on in one shard already, or a shard was added
        }
        if (sourceLogs.stream().anyMatch(this::awaitsComparison)) {
            return Optional.empty();
        }
        if (heads.marks().allMatch(marks -> marks.isReadWhole(job.mark()))) {
            return Optional.of(new JobStep.CutOverLogs(heads));
        }
        return mayFreeze(heads) ? Optional.of(new JobStep.Freeze(heads)) : Optional.empty();
    }

    /**
     * Whether the job may freeze these logs, which makes inserts wait. It must have nearly caught up in each log, so that the wait is
     * brief, and no job may have frozen one of them already.
     */
    public static boolean mayFreeze(JobHeads logs) {
        return logs.marks()
                .allMatch(marks -> !marks.isFrozen()
                        && marks.cursorOf(logs.job()).filter(JobCursor::isNearEnd).isPresent());
    }

    private boolean awaitsComparison(TablePath log) {
        return job.kind() == Job.Kind.REBUILD && !job.progress().totals().containsKey(log.path());
    }
}
