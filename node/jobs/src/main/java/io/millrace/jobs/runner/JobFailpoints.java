package io.millrace.jobs.runner;

/** The places where tests can stop or fail a job. Their names have the numbers of the steps in the module's description. */
public final class JobFailpoints {
    /** A statement is about to check a new job, and to write it to the DDL log. */
    public static final String BEFORE_START = "job.1.before";
    /** A new job is in ZooKeeper, and its view or its shadows are in the DDL log. */
    public static final String AFTER_START = "job.1.after";
    /** A round is open, so merges above the cursor are stopped, but the end of the round is not written yet. */
    public static final String BEFORE_ROUND = "job.2.before";
    /** The parts of a batch are written, and are about to be committed. */
    public static final String BEFORE_BATCH = "job.3.before";
    /** A batch is committed, together with the cursor after it. */
    public static final String AFTER_BATCH = "job.3.after";
    /** A shard has compared a table with its shadow, and has not stored the result yet. */
    public static final String AFTER_COMPARISON = "job.4.before";
    /** The logs are frozen or the consumers are asked to hold, so new rows wait. */
    public static final String AFTER_FREEZE = "job.4.after";
    /** The transaction of the cutover is about to be sent. For REPROCESS, this is each transaction that replaces table partitions. */
    public static final String BEFORE_CUTOVER = "job.5.before";
    /** The cutover is committed. For REPROCESS, this is reached after each transaction that replaces table partitions. */
    public static final String AFTER_CUTOVER = "job.5.after";

    private JobFailpoints() {}
}
