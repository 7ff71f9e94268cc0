package io.millrace.jobs.runner;

/**
 * The places where tests can stop or fail a job. The number in a name is the stage of the job: 1 starting, 2 beginning a pass over the
 * source, 3 copying a batch, 4 comparing and making inserts wait, and 5 taking effect.
 */
public final class JobFailpoints {
    /** A statement is about to check a new job, and to write it to the DDL log. */
    public static final String BEFORE_START = "job.1.before";
    /** A new job is in ZooKeeper, and its view or its hidden tables are in the DDL log. */
    public static final String AFTER_START = "job.1.after";
    /** The job has begun a pass over the source's unread parts and has stopped their merges, but has not stored where the pass ends yet. */
    public static final String BEFORE_ROUND = "job.2.before";
    /** The parts of a batch are written, and are about to be committed. */
    public static final String BEFORE_BATCH = "job.3.before";
    /** A batch is committed, together with the job's progress. */
    public static final String AFTER_BATCH = "job.3.after";
    /** A shard has compared a table with the hidden table that the job has filled to replace it, and has not stored the result yet. */
    public static final String AFTER_COMPARISON = "job.4.before";
    /** The job has just made inserts wait, or has asked the consumers of its Kafka table to pause. */
    public static final String AFTER_FREEZE = "job.4.after";
    /**
     * The transaction in which the job takes effect is about to be sent. For REPROCESS, this is each transaction that replaces table
     * partitions.
     */
    public static final String BEFORE_CUTOVER = "job.5.before";
    /**
     * The transaction in which the job takes effect is committed. For REPROCESS, this is reached after each transaction that replaces table
     * partitions.
     */
    public static final String AFTER_CUTOVER = "job.5.after";

    private JobFailpoints() {}
}
