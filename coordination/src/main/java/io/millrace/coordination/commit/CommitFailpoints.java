package io.millrace.coordination.commit;

/**
 * The points at which tests can pause or fail a commit. The 3 in each name stands for the third step of a commit, which is its ZooKeeper
 * multi.
 */
public final class CommitFailpoints {
    /** Before the multi of a block commit is sent, each time. */
    public static final String BEFORE_MULTI = "commit.3.before";
    /** After the multi of a block commit is known to be applied, before the call returns. */
    public static final String AFTER_MULTI = "commit.3.after";
    /** Reached before each attempt to send the multi of a {@link TableChange}, which is any log entry other than an insert. */
    public static final String BEFORE_CHANGE = "change.3.before";
    /** Reached after the multi of a {@link TableChange} is known to be applied. */
    public static final String AFTER_CHANGE = "change.3.after";

    private CommitFailpoints() {}
}
