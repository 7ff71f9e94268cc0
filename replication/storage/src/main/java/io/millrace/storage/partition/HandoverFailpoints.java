package io.millrace.storage.partition;

/** The failpoints of this package, named after its steps. */
public final class HandoverFailpoints {
    /** A copy is about to be written. */
    public static final String BEFORE_COPY = "handover.1.before";
    /** A copy is prepared. */
    public static final String AFTER_COPY = "handover.1.after";
    /** The parts are chosen and staged, each time. */
    public static final String AFTER_CHOICE = "handover.2.after";
    /** The handover is committed. */
    public static final String AFTER_COMMIT = "handover.3.after";
    /** The folders are settled, and this node has applied the entries. */
    public static final String AFTER_APPLY = "handover.4.after";

    private HandoverFailpoints() {}
}
