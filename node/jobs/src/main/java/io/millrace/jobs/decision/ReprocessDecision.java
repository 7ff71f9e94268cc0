package io.millrace.jobs.decision;

import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.TablePath;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import io.millrace.jobs.state.TopicShare;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides the next step of a REPROCESS. The head znodes of the tables' logs must have been read after the job's record, and that record
 * must not have changed meanwhile.
 *
 * @param sources the logs of the source, which are none if that is a Kafka table
 * @param ownCursor the job's reading progress in the source's log in this node's shard, if it has one there
 */
public record ReprocessDecision(Job job, Shards shards, Logs targets, Logs sources, Optional<JobCursor> ownCursor) {
    /** How many table partitions one transaction replaces at most, in all shards together. */
    public static final int MOST_PARTITIONS = 200;

    /**
     * The shards of the cluster, as this node knows them.
     *
     * @param names all shards that take rows
     * @param isOwnEmptied whether a rebalance has moved all rows out of this node's shard, so that there is nothing to compare here
     */
    public record Shards(List<String> names, String own, boolean isOwnEmptied) {}

    /** The logs that some tables should have in all shards, and the head znodes, which hold the state of jobs, of those that exist. */
    public record Logs(List<TablePath> paths, JobHeads heads) {
        boolean areOpen() {
            return heads.hasAll(paths);
        }
    }

    /**
     * Returns the next step of a job that is not replacing table partitions yet.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if the cluster has other shards than when the job fixed what it reads
     */
    public JobStep next() {
        if (job.logs().isEmpty()
                || targets.heads().cursors().anyMatch(cursor -> cursor.phase() instanceof CursorPhase.Opening)) {
            return beforeReading();
        }
        List<TablePath> present = Stream.concat(targets.paths().stream(), sources.paths().stream()).toList();
        if (!job.logs().containsAll(targets.paths()) || !present.containsAll(job.logs())) {
            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                    "A shard was added or removed during the job. Send the statement again");
        }
        if (!job.shareOf(shards.own()).isBetweenRounds()) {
            return new JobStep.CopyMessages();
        }
        if (ownCursor.filter(cursor -> cursor.phase() instanceof CursorPhase.Reading).isPresent()) {
            return new JobStep.CopyParts(ownCursor.get());
        }
        boolean isAllRead = job.progress().shares().values().stream().allMatch(TopicShare::isBetweenRounds)
                && sources.heads().cursors().allMatch(cursor -> cursor.phase() instanceof CursorPhase.BetweenRounds);
        if (!isAllRead) {
            return new JobStep.Wait();
        }
        Set<String> compared = job.progress().totals().keySet();
        if (!compared.contains(shards.own()) && !shards.isOwnEmptied()) {
            return new JobStep.CompareTargets();
        }
        return compared.containsAll(shards.names()) ? new JobStep.Seal() : new JobStep.Wait();
    }

    /**
     * Returns the next step of a REPROCESS that has yet to fix which rows it recomputes. It needs the ends of the source and of the target
     * tables at one moment. Their rows are committed together, so it is enough to make inserts into the targets wait, and then to record
     * the ends. Any node may do either.
     */
    private JobStep beforeReading() {
        boolean readsTopics = sources.paths().isEmpty();
        if (readsTopics && !job.areSharesComplete(shards.names())) {
            return new JobStep.ClaimTopics();
        }
        if (!targets.areOpen() || !sources.areOpen()) {
            return new JobStep.Wait();
        }
        return targets.heads().marks().allMatch(marks -> !marks.freezeOf(job.mark()).isEmpty())
                ? new JobStep.BoundHistory(targets.heads(), sources.heads())
                : new JobStep.FreezeTargets(targets.heads(), sources.heads());
    }

    /** Returns the next step of a job that is replacing table partitions. It depends only on the job, so all nodes choose the same ones. */
    public static JobStep whileReplacing(Job job) {
        int room = Math.max(1, MOST_PARTITIONS * job.targets().size() / job.logs().size());
        List<Job.Target> now = new ArrayList<>();
        List<Job.Target> later = new ArrayList<>();
        for (Job.Target target : job.progress().sealed().orElseThrow().rest()) {
            List<String> sorted = target.partitions().stream().sorted().toList();
            int taken = Math.min(room, sorted.size());
            addUnlessEmpty(target.table(), sorted.subList(0, taken), now);
            addUnlessEmpty(target.table(), sorted.subList(taken, sorted.size()), later);
            room -= taken;
        }
        return now.isEmpty() ? new JobStep.FinishReprocess() : new JobStep.ReplacePartitions(now, later);
    }

    /** Adds a target for these table partitions, unless there are none: a target with an empty set would stand for all partitions. */
    private static void addUnlessEmpty(UUID table, List<String> partitions, List<Job.Target> targets) {
        if (!partitions.isEmpty()) {
            targets.add(new Job.Target(table, Set.copyOf(partitions)));
        }
    }
}
