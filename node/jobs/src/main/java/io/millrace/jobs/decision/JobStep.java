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
 * if one of them has changed. The runner then simply reads and decides again. The numbers refer to the steps in the module's description.
 */
public sealed interface JobStep {
    /** There is nothing to do until another node has done its part, or until the next round is due. */
    record Wait() implements JobStep {}

    /** Gives the log of this node's shard its cursor, which opens the first round there. */
    record StartInLog(HeadAndEnd position) implements JobStep {}

    /** Opens the next round in the log of this node's shard, as step 2 says. */
    record OpenRound(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /** Sets the end of the round that is open in the log of this node's shard, as step 2 says. */
    record BoundRound(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /** Writes and commits the next batches of parts, which is step 3. */
    record CopyParts(JobCursor cursor) implements JobStep {}

    /** Compares the table of a rebuild with its shadow in this node's shard, while the shadow has exactly the rows up to the cursor. */
    record CompareRebuild(HeadAndEnd position, JobCursor cursor) implements JobStep {}

    /** Keeps new rows out of all logs of the source, which is step 4. */
    record Freeze(JobHeads heads) implements JobStep {}

    /** Lets inserts go on in all logs of the source, because the cutover cannot follow this freeze. */
    record Thaw(JobHeads heads) implements JobStep {}

    /** Makes the cutover of a job whose source is a MergeTree table, which is step 5. All logs are frozen, and read to their ends. */
    record CutOverLogs(JobHeads heads) implements JobStep {}

    /** Takes the topic partitions that belong to this node's shard into its share, before a REPROCESS fixes what it reads. */
    record ClaimTopics() implements JobStep {}

    /** Begins a round in the topic partitions of this node's shard, up to where the consumers are. This is step 2 for a Kafka table. */
    record OpenTopicRound() implements JobStep {}

    /** Writes and commits the next batches of messages, which is step 3 for a Kafka table. */
    record CopyMessages() implements JobStep {}

    /** Asks the consumers of the Kafka table to fetch nothing, which is step 4 for a Kafka table. */
    record Hold() implements JobStep {}

    /** Lets the consumers go on, because the job has not caught up with them in time. */
    record EndHold() implements JobStep {}

    /** Makes the cutover of a POPULATE from a Kafka table, which is step 5. Each ledger, given by its path, is at the job's cursor. */
    record CutOverTopics(Map<String, Versioned<LedgerState>> ledgers) implements JobStep {}

    /** Keeps new rows out of the targets of a REPROCESS, and reserves block numbers there for the rows that it will compute. */
    record FreezeTargets(JobHeads targets, JobHeads sources) implements JobStep {}

    /** Notes where the frozen targets of a REPROCESS and its source end, and lets inserts go on. */
    record BoundHistory(JobHeads targets, JobHeads sources) implements JobStep {}

    /** Compares the targets of a REPROCESS with their shadows in this node's shard. */
    record CompareTargets() implements JobStep {}

    /** Judges the comparisons of all shards. If they are good, the REPROCESS begins to replace table partitions, and there is no way back. */
    record Seal() implements JobStep {}

    /**
     * Works on the next transaction that replaces table partitions.
     *
     * @param now the table partitions of that transaction
     * @param later the table partitions that are left after it
     */
    record ReplacePartitions(List<Job.Target> now, List<Job.Target> later) implements JobStep {}

    /** Ends a REPROCESS that has replaced all its table partitions, and drops its shadows. */
    record FinishReprocess() implements JobStep {}
}
