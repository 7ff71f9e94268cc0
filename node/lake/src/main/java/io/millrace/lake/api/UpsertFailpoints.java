package io.millrace.lake.api;

/** The failpoints of a lake that follows a view. The numbers are the steps in {@code lake.iceberg}. */
public final class UpsertFailpoints {
    public static final String BEFORE_PROGRESS = "upsert.1.before";
    public static final String AFTER_PROGRESS = "upsert.1.after";
    public static final String AFTER_KEYS = "upsert.2.after";
    public static final String AFTER_DELETES = "upsert.3.after";
    public static final String AFTER_ROWS = "upsert.4.after";
    public static final String AFTER_COMMIT = "upsert.5.after";

    private UpsertFailpoints() {}
}
