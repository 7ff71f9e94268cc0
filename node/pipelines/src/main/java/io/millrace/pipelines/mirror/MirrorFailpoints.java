package io.millrace.pipelines.mirror;

/** The numbers are the steps in {@code package-info}. */
public final class MirrorFailpoints {
    public static final String BEFORE_DECIDING = "mirror.2.before";
    /** These two also enclose the ALTER that stores a question, or a history without a plan. */
    public static final String BEFORE_STORING = "mirror.3.before";
    public static final String AFTER_STORING = "mirror.3.after";
    /** One more statement of the plan has run. */
    public static final String AFTER_STATEMENT = "mirror.4.after";
    public static final String AFTER_PLAN = "mirror.5.after";
    /** A new topic of a mirrored database is about to get its tables. */
    public static final String BEFORE_CREATING = "discover.1.before";

    private MirrorFailpoints() {}
}
