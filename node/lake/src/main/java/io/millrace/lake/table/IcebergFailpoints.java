package io.millrace.lake.table;

/** The failpoints of an Iceberg table's sender; the numbers are the steps in this package. */
public final class IcebergFailpoints {
    public static final String BEFORE_PROGRESS = "iceberg.1.before";
    public static final String AFTER_PROGRESS = "iceberg.1.after";
    public static final String AFTER_WRITE = "iceberg.2.after";
    public static final String AFTER_COMMIT = "iceberg.3.after";
    public static final String BEFORE_DROP = "iceberg.4.before";
    public static final String AFTER_DROP = "iceberg.4.after";

    private IcebergFailpoints() {}
}
