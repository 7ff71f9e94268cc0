package io.millrace.pipelines.mirror;

/**
 * The names of the points at which tests can pause or crash a node while it creates a mirror (a copy of a source table), or adapts one to a
 * change of its source. In a name that begins with {@code mirror}, the number refers to the list of steps in {@code package-info}.
 */
public final class MirrorFailpoints {
    public static final String BEFORE_DECIDING = "mirror.2.before";
    /**
     * A point at which tests can pause or crash a node: before the ALTER that stores how a mirror (a copy of a source table) reacts to a
     * change of its source. {@link #AFTER_STORING} is after that ALTER. The reaction may be a plan to change the tables, a question for the
     * user, or only a note of what has happened.
     */
    public static final String BEFORE_STORING = "mirror.3.before";
    public static final String AFTER_STORING = "mirror.3.after";
    /** A point at which tests can pause or crash a node: after each statement that adapts the copy of a source table to its source. */
    public static final String AFTER_STATEMENT = "mirror.4.after";
    public static final String AFTER_PLAN = "mirror.5.after";
    /**
     * A point at which tests can pause or crash a node: when a mirrored database has found a new Debezium topic, just before the topic's
     * first table is created.
     */
    public static final String BEFORE_CREATING = "discover.1.before";

    /** The numbers in the names that begin with {@code repair} or {@code verify} are steps of the package {@code verify}. */
    public static final String BEFORE_REPAIR = "repair.1.before";
    public static final String AFTER_REPAIR_PARTS = "repair.1.after";
    public static final String BEFORE_REPAIR_COMMIT = "repair.3.before";
    public static final String AFTER_REPAIR_COMMIT = "repair.3.after";
    public static final String AFTER_RANGES = "verify.7.after";
    /** A statement for the Iceberg table of a mirror, or for its view, is chosen. */
    public static final String BEFORE_LAKE_STATEMENT = "lake.1.before";
    /** That statement has run. */
    public static final String AFTER_LAKE_STATEMENT = "lake.1.after";

    private MirrorFailpoints() {}
}
