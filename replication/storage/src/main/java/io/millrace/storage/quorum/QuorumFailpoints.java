package io.millrace.storage.quorum;

/** The failpoints of this package; the numbers are the steps'. */
public final class QuorumFailpoints {
    /** Before the live replicas are counted. */
    public static final String BEFORE_MARK = "quorum.1.before";
    /** After the mark is raised, before the commit. */
    public static final String AFTER_MARK = "quorum.1.after";
    /** After the commit, before the replicas are asked. */
    public static final String BEFORE_COPIES = "quorum.3.before";
    /** Enough replicas hold the block, and the insert is not acknowledged yet. */
    public static final String AFTER_COPIES = "quorum.3.after";

    private QuorumFailpoints() {}
}
