package io.millrace.storage.mergescheduler;

/** The failpoints of this package, named after its steps. */
public final class MergeFailpoints {
    /** The sources of a merge are chosen. */
    public static final String BEFORE_WRITE = "merge.1.before";
    /** The result is written. */
    public static final String AFTER_WRITE = "merge.1.after";
    /** The sources are checked against the log, each time. */
    public static final String AFTER_CHECK = "merge.2.after";
    /** The merge is committed. */
    public static final String AFTER_COMMIT = "merge.3.after";
    /** The executor has applied the merge. */
    public static final String AFTER_APPLY = "merge.4.after";
    /** The parts to drop are about to be chosen. */
    public static final String BEFORE_CHOICE = "drop.1.before";
    /** The parts to drop are chosen, each time. */
    public static final String AFTER_CHOICE = "drop.1.after";
    /** The drop is committed. */
    public static final String AFTER_DROP = "drop.2.after";

    private MergeFailpoints() {}
}
