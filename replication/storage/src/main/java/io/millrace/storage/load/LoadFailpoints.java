package io.millrace.storage.load;

/** The failpoints of a load, named after the steps in {@code backup.load}. */
public final class LoadFailpoints {
    /** The coordinator is about to write placements and KeeperMap rows. */
    public static final String BEFORE_LOAD = "load.1.before";
    /** A saved part is about to be read. */
    public static final String BEFORE_PART = "load.2.before";
    /** A batch is prepared. */
    public static final String AFTER_BATCH = "load.2.after";
    /** A batch is committed. */
    public static final String AFTER_COMMIT = "load.3.after";
    /** A replica has all parts of a table. */
    public static final String AFTER_FETCH = "load.4.after";
    /** The copies for a table that stays are prepared. */
    public static final String AFTER_COPIES = "load.5.after";
    /** A participant is about to answer with its entries and its fence token, each time. */
    public static final String BEFORE_FENCE_TOKEN = "load.6.before";
    /** A participant has learnt that the copies are committed. */
    public static final String BEFORE_APPLY = "load.7.before";
    /** It has applied them, and has not answered. */
    public static final String AFTER_APPLY = "load.7.after";

    private LoadFailpoints() {}
}
