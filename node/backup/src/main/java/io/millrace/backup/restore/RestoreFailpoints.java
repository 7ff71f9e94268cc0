package io.millrace.backup.restore;

/** The failpoints of RESTORE, on the node that has the statement; the numbers are the steps of this package. */
public final class RestoreFailpoints {
    /** After the backup is opened. */
    public static final String BEFORE_PLAN = "restore.1.before";
    /** After the plan, before anything is changed. */
    public static final String AFTER_PLAN = "restore.1.after";
    /** After each batch of the definitions is staged. */
    public static final String AFTER_STAGING = "restore.2.after";
    /** After the rows are loaded. */
    public static final String AFTER_LOADING = "restore.3.after";
    /** After the consumers have stopped. */
    public static final String AFTER_HOLD = "restore.4.after";
    /** After the last check, before the transaction that publishes. */
    public static final String BEFORE_PUBLISHING = "restore.5.before";
    /** After it, before any node is waited for. */
    public static final String AFTER_PUBLISHING = "restore.5.after";
    /** After all live nodes show it. */
    public static final String AFTER_WAITING = "restore.6.after";

    private RestoreFailpoints() {}
}
