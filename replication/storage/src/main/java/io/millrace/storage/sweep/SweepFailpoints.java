package io.millrace.storage.sweep;

/** The failpoints of a round, named after the steps in the package's documentation. */
public final class SweepFailpoints {
    /** A round is about to begin. */
    public static final String BEFORE_LIST = "sweep.1.before";
    /** Objects are listed that no live node needs. */
    public static final String AFTER_LIST = "sweep.1.after";
    /** All nodes have answered, and some objects are due. */
    public static final String AFTER_ANSWERS = "sweep.2.after";
    /** They are deleted. */
    public static final String AFTER_DELETION = "sweep.3.after";

    private SweepFailpoints() {}
}
