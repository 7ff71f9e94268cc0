package io.millrace.sql.table;

import io.millrace.sql.settings.SettingValues;

/** The files of this node and the objects in buckets, for the table functions {@code file} and {@code s3}. Thread-safe. */
public interface FileTables {
    /**
     * Reads the files only for what the call leaves open.
     *
     * @param settings those in force where the call stands
     * @throws io.millrace.values.error.UserException ACCESS_DENIED (497) unless the context's principal has READ ON FILE
     */
    TableSource open(FileCall call, SettingValues settings, QueryContext context);

    /** The same for objects, with READ ON S3. */
    TableSource open(S3Call call, SettingValues settings, QueryContext context);
}
