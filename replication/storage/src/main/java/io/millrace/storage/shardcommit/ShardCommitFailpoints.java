package io.millrace.storage.shardcommit;

/**
 * The points at which tests can pause or fail a commit across shards. The number in each name is the step in this package's documentation.
 */
public final class ShardCommitFailpoints {
    /** Reached on the writer before it sends the rows of a shard. */
    public static final String BEFORE_SEND = "hold.1.before";
    /** Reached on the writer after it has sent the rows of a shard. */
    public static final String AFTER_SEND = "hold.1.after";
    /** Reached on a participant that has received the rows and has not written any part yet. */
    public static final String BEFORE_PREPARE = "hold.2.before";
    /** Reached on a participant after it has written its parts, before it answers the writer. */
    public static final String AFTER_PREPARE = "hold.2.after";
    /** Reached on the writer when all participants have prepared their parts, before the commit. */
    public static final String BEFORE_COMMIT = "hold.3.before";
    /** Reached on the writer after ZooKeeper has applied the commit, before the participants are notified. */
    public static final String AFTER_COMMIT = "hold.3.after";
    /** Reached on a participant that was notified of the commit, before it makes its parts visible. */
    public static final String BEFORE_APPLY = "hold.4.before";
    /** Reached on a participant after it has made its parts visible, before it answers the writer. */
    public static final String AFTER_APPLY = "hold.4.after";
    /** Reached on the writer before it waits for the participants to apply the commit. */
    public static final String BEFORE_ANSWERS = "hold.5.before";
    /** Reached on the writer after it has waited for the participants to apply the commit, before the insert is acknowledged. */
    public static final String AFTER_ANSWERS = "hold.5.after";
    /** Reached on a participant whose call has ended without an outcome, before it raises its fence to find the outcome out. */
    public static final String BEFORE_SETTLE = "hold.6.before";

    private ShardCommitFailpoints() {}
}
