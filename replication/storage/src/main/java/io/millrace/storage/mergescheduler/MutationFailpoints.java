package io.millrace.storage.mergescheduler;

/** The failpoints of a mutation, named after its steps. Step 3 also has those of a merge. */
public final class MutationFailpoints {
    /** A mutation is about to be logged. */
    public static final String BEFORE_SUBMIT = "mutate.1.before";
    /** It is logged. */
    public static final String AFTER_SUBMIT = "mutate.1.after";
    /** A part was searched for rows to change. */
    public static final String AFTER_SEARCH = "mutate.2.after";
    /** Parts have their new data version. */
    public static final String AFTER_CHANGE = "mutate.3.after";
    /** The old files are gone from this replica. */
    public static final String AFTER_PURGE = "mutate.4.after";
    /** The replica has logged that. */
    public static final String AFTER_REPORT = "mutate.5.after";

    private MutationFailpoints() {}
}
