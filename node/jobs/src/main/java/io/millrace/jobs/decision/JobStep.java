package io.millrace.jobs.decision;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.round.HeadAndEnd;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobHeads;
import java.util.List;
import java.util.Map;

/**
 * The next thing that a node does for a running job. A step carries the versions of the znodes that it was decided on, and its write fails
 * if one of them has changed. The runner then simply reads and decides again. A job reads its source in rounds, each a pass over the rows
 * that came since the last one, until it has caught up with the inserts.
 */
public sealed interface JobStep {
    /** The job has nothing to do on this node until another node has done its part, or until it is time to look for new rows again. */
    record Wait() implements JobStep {}

    /**
     * Starts the job in this node's shard: stores its cursor, the record of its reading progress, in the source table's log. That begins
     * the first pass over the table's parts.
     */
    record StartInLog(HeadAndEnd position) implements JobStep {}

    /**
     * Begins the job's next round in this node's shard, a pass over the source's parts that it has not read yet. Those parts are not merged
     * until the round has an end.
     */
    record OpenRound(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /**
     * Fixes which parts the job reads in the round, or pass, that it has just begun in this node's shard: those up to the present end of
     * the source's log. Later parts may be merged again.
     */
    record BoundRound(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /**
     * Reads the next batches of rows from the source's parts, writes what the job makes of them, and commits each batch with the job's
     * progress.
     */
    record CopyParts(JobCursor cursor) implements JobStep {}

    /**
     * Compares a table with the hidden copy that a rebuild is filling, in this node's shard, to find lost or changed rows. At this point
     * the copy has exactly the rows up to the job's cursor.
     */
    record CompareRebuild(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /** Makes inserts into the job's source table wait in all shards, so that the job can read the last rows and take effect. */
    record Freeze(JobHeads heads) implements JobStep {}

    /** Lets inserts into the job's source table go on in all shards. The job had made them wait, but cannot finish in this attempt. */
    record Thaw(JobHeads heads) implements JobStep {}

    /**
     * Makes a job with a MergeTree source take effect, in one transaction: the populated view goes live, or the rebuilt table replaces the
     * old one. Inserts are waiting in all shards, and the job has read all rows.
     */
    record CutOverLogs(JobHeads heads) implements JobStep {}

    /**
     * Records which topic partitions a REPROCESS reads in this node's shard: those whose consumers write to this shard. All must be
     * assigned before the job fixes the offsets that it reads up to.
     */
    record ClaimTopics() implements JobStep {}

    /**
     * Begins the job's next pass over the topic partitions that it reads in this node's shard, up to the offsets that the Kafka table's
     * consumers have committed.
     */
    record OpenTopicRound() implements JobStep {}

    /** Reads the next batches of messages from Kafka, writes what the job makes of them, and commits each batch with the job's progress. */
    record CopyMessages() implements JobStep {}

    /** Asks the consumers of the Kafka table to fetch nothing, so that the job can catch up with their offsets and take effect. */
    record Hold() implements JobStep {}

    /** Lets the paused consumers of the Kafka table go on, because the job has not caught up with them in time. */
    record EndHold() implements JobStep {}

    /**
     * Makes the view of a POPULATE from a Kafka table go live, in one transaction. The job has read exactly as far as the consumers have
     * committed.
     *
     * @param ledgers the znodes with the consumers' offsets, by path. The transaction fails if one has changed
     */
    record CutOverTopics(Map<String, Versioned<LedgerState>> ledgers) implements JobStep {}

    /**
     * Makes inserts into the tables that a REPROCESS will rewrite wait, and reserves block numbers there, so that the recomputed parts rank
     * before all later inserts.
     */
    record FreezeTargets(JobHeads targets, JobHeads sources) implements JobStep {}

    /**
     * Records where the source and the target tables of a REPROCESS end while inserts into the targets wait, and then lets those inserts go
     * on. The job recomputes only the rows up to these ends.
     */
    record BoundHistory(JobHeads targets, JobHeads sources) implements JobStep {}

    /** Compares the old rows in the target tables of a REPROCESS with the recomputed rows in its hidden tables, in this node's shard. */
    record CompareTargets() implements JobStep {}

    /**
     * Fails a REPROCESS if the comparisons of all shards suggest that the recomputed rows lack something that the old ones had. Otherwise
     * the job begins to replace table partitions, and there is no way back.
     */
    record Seal() implements JobStep {}

    /**
     * Prepares or commits the next transaction in which a REPROCESS replaces table partitions by their recomputed rows.
     *
     * @param now the table partitions of that transaction
     * @param later the table partitions that are left after it
     */
    record ReplacePartitions(List<Job.Target> now, List<Job.Target> later) implements JobStep {}

    /** Ends a REPROCESS that has replaced all its table partitions, and drops the hidden tables in which it had collected the new rows. */
    record FinishReprocess() implements JobStep {}
}
