package io.millrace.database.refresh;

/** The failpoints of this package, named after its steps. */
public final class RefreshFailpoints {
    /** A refresh is due. */
    public static final String BEFORE_CLAIM = "refresh.1.before";
    /** The attempt is claimed. */
    public static final String AFTER_CLAIM = "refresh.1.after";
    /** All rows are prepared. */
    public static final String AFTER_QUERY = "refresh.2.after";
    /** The transaction is about to be sent. */
    public static final String BEFORE_COMMIT = "refresh.3.before";
    /** The rows and the slot are committed. */
    public static final String AFTER_COMMIT = "refresh.3.after";
    /** This node shows the new rows. */
    public static final String AFTER_APPLY = "refresh.4.after";

    private RefreshFailpoints() {}
}
