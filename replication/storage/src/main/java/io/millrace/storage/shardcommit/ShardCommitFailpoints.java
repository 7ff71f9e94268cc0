package io.millrace.storage.shardcommit;

/**
 * The points at which tests can pause or fail a commit across shards. The number in each name refers to the list of steps in this package's
 * documentation.
 */
public final class ShardCommitFailpoints {
    /** A failpoint for tests, reached on the inserting node before it sends another shard its rows. */
    public static final String BEFORE_SEND = "hold.1.before";
    /** A failpoint for tests, reached on the inserting node after it has sent another shard its rows. */
    public static final String AFTER_SEND = "hold.1.after";
    /** A failpoint for tests, reached on a node that has received rows from another shard, and has not written any to disk yet. */
    public static final String BEFORE_PREPARE = "hold.2.before";
    /** A failpoint for tests, reached on a node that has written rows from another shard to disk, before it answers the sender. */
    public static final String AFTER_PREPARE = "hold.2.after";
    /** A failpoint for tests, reached on the inserting node when all other shards have written their rows to disk, before the commit. */
    public static final String BEFORE_COMMIT = "hold.3.before";
    /** A failpoint for tests, reached on the inserting node after ZooKeeper has applied the commit, before the other shards are told. */
    public static final String AFTER_COMMIT = "hold.3.after";
    /** A failpoint for tests, reached on a node that was told that rows from another shard are committed, before it shows them. */
    public static final String BEFORE_APPLY = "hold.4.before";
    /** A failpoint for tests, reached on a node that has made committed rows from another shard visible, before it answers the sender. */
    public static final String AFTER_APPLY = "hold.4.after";
    /** A failpoint for tests, reached on the inserting node before it waits for the other shards to make the committed rows visible. */
    public static final String BEFORE_ANSWERS = "hold.5.before";
    /**
     * A failpoint for tests, reached on the inserting node after it has waited for the other shards to make the committed rows visible,
     * before the insert is acknowledged.
     */
    public static final String AFTER_ANSWERS = "hold.5.after";
    /**
     * A failpoint for tests, reached on a node that has written rows from another shard, when the call ends without word of whether they
     * were committed. Next, the node makes a late commit impossible, and looks in the tables' logs for the answer.
     */
    public static final String BEFORE_SETTLE = "hold.6.before";

    private ShardCommitFailpoints() {}
}
