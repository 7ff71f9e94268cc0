package io.millrace.storage.shardcommit;

/** The failpoints of this package; the numbers are the steps'. */
public final class ShardCommitFailpoints {
    /** Writer: before the rows of a shard are sent. */
    public static final String BEFORE_SEND = "hold.1.before";
    /** Writer: after they are sent. */
    public static final String AFTER_SEND = "hold.1.after";
    /** Participant: it has the rows, and has written nothing. */
    public static final String BEFORE_PREPARE = "hold.2.before";
    /** Participant: the parts are prepared, and the writer does not know. */
    public static final String AFTER_PREPARE = "hold.2.after";
    /** Writer: all participants have answered. */
    public static final String BEFORE_COMMIT = "hold.3.before";
    /** Writer: after the multi, before the participants are notified. */
    public static final String AFTER_COMMIT = "hold.3.after";
    /** Participant: it is notified of the commit. */
    public static final String BEFORE_APPLY = "hold.4.before";
    /** Participant: the parts are visible, and the writer does not know. */
    public static final String AFTER_APPLY = "hold.4.after";
    /** Writer: before it waits for the participants to apply. */
    public static final String BEFORE_ANSWERS = "hold.5.before";
    /** Writer: after that, before the insert is acknowledged. */
    public static final String AFTER_ANSWERS = "hold.5.after";
    /** Participant: its call has ended without an outcome, and its fence is not raised yet. */
    public static final String BEFORE_SETTLE = "hold.6.before";

    private ShardCommitFailpoints() {}
}
