package io.millrace.storage.mergescheduler;

/** The failpoints of moving a part to another disk; the numbers are the steps in the package's documentation. */
public final class RelocationFailpoints {
    /** The source is claimed, and nothing is copied yet. */
    public static final String BEFORE_COPY = "relocate.1.before";
    /** The copy is whole, checked and recorded as prepared. */
    public static final String AFTER_COPY = "relocate.1.after";
    /** The source was found in the part set. */
    public static final String AFTER_CHECK = "relocate.2.after";
    /** The log has the entry. */
    public static final String AFTER_COMMIT = "relocate.3.after";
    /** The entry is applied here, so the source has left the table. */
    public static final String AFTER_APPLY = "relocate.4.after";

    private RelocationFailpoints() {}
}
