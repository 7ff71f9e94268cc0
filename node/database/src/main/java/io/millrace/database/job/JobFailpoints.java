package io.millrace.database.job;

/** The failpoints of this package, named after its steps. */
public final class JobFailpoints {
    /** The job is about to be checked and logged. */
    public static final String BEFORE_START = "job.1.before";
    /** The job is logged, with its view or its shadows. */
    public static final String AFTER_START = "job.1.after";
    /** Merges are stopped, and the end of the round is not written yet. */
    public static final String BEFORE_ROUND = "job.2.before";
    /** A batch is read. */
    public static final String BEFORE_BATCH = "job.3.before";
    /** A batch is committed. */
    public static final String AFTER_BATCH = "job.3.after";
    /** A shard has compared a table with its shadow, and has not written the result. */
    public static final String AFTER_COMPARISON = "job.4.before";
    /** Inserts wait. */
    public static final String AFTER_FREEZE = "job.4.after";
    /** All rows are read. For REPROCESS, all shards have offered their parts. */
    public static final String BEFORE_CUT = "job.5.before";
    /** The cut or the swap is committed. */
    public static final String AFTER_CUT = "job.5.after";

    private JobFailpoints() {}
}
