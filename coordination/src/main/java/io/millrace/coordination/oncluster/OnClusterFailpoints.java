package io.millrace.coordination.oncluster;

/** The failpoints of an ON CLUSTER statement; the numbers are the steps of this package. */
public final class OnClusterFailpoints {

    /** On the initiator, when the statement is checked. */
    public static final String BEFORE_LOG = "order.1.before";
    public static final String AFTER_LOG = "order.1.after";
    public static final String AFTER_CLAIM = "order.2.after";
    /** After each change. */
    public static final String AFTER_CHANGE = "order.3.after";
    /** Before the follow-up work begins. */
    public static final String AFTER_RELEASE = "order.4.after";
    /** After the follow-up work, before the result is written. */
    public static final String BEFORE_RESULT = "order.5.before";

    public static final String AFTER_RESULT = "order.5.after";

    private OnClusterFailpoints() {}
}
