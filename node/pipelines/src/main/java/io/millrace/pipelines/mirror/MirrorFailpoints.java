package io.millrace.pipelines.mirror;

/**
 * The names of the points at which tests can pause or crash a node while it works on a mirror. The number in a name that begins with {@code
 * mirror} is the step in {@code package-info}.
 */
public final class MirrorFailpoints {
    public static final String BEFORE_DECIDING = "mirror.2.before";
    /**
     * Reached before the ALTER that stores what a mirror has decided, as {@link #AFTER_STORING} is after it. The decision may be a plan, a
     * question, or only a new history.
     */
    public static final String BEFORE_STORING = "mirror.3.before";
    public static final String AFTER_STORING = "mirror.3.after";
    /** Reached after each statement that a mirror runs to carry out a plan. */
    public static final String AFTER_STATEMENT = "mirror.4.after";
    public static final String AFTER_PLAN = "mirror.5.after";
    /** Reached when a mirrored database has found a new topic, just before the topic's first table is created. */
    public static final String BEFORE_CREATING = "discover.1.before";

    private MirrorFailpoints() {}
}
