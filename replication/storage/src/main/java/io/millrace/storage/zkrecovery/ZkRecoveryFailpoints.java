package io.millrace.storage.zkrecovery;

/**
 * The failpoints of the recovery of ZooKeeper; the numbers are the steps of package {@code server.zkrecovery}. The prefix {@code rebuild}
 * is a released name, and has nothing to do with REBUILD TABLE.
 */
public final class ZkRecoveryFailpoints {
    /** The plan is made, and nothing is changed. */
    public static final String AFTER_PLAN = "rebuild.1.after";
    /** All nodes that take part are in rescue mode. */
    public static final String AFTER_STOP = "rebuild.2.after";
    /** In a move: the old ZooKeeper is closed. */
    public static final String AFTER_CLOSING_OLD = "rebuild.3.before";
    /** What ZooKeeper had is in a file. */
    public static final String AFTER_SAVE = "rebuild.3.after";
    /** No node begins to use the tree any more. */
    public static final String AFTER_CLAIM = "rebuild.4.after";
    /** The tree is deleted. */
    public static final String AFTER_CLEAR = "rebuild.5.after";
    /** The new tree is ready in memory. */
    public static final String BEFORE_WRITE = "rebuild.6.before";
    /** It is written, but for the cluster's id. */
    public static final String AFTER_WRITE = "rebuild.6.after";
    /** The tree is complete, and no node has been notified. */
    public static final String AFTER_ID = "rebuild.7.after";
    /** On each node: a tree to adopt was found. */
    public static final String BEFORE_ADOPTION = "rebuild.8.before";
    /** On each node: the disk fits the tree, but still has the former id. */
    public static final String AFTER_ADOPTION = "rebuild.8.after";

    private ZkRecoveryFailpoints() {}
}
