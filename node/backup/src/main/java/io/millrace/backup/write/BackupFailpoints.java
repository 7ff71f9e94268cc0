package io.millrace.backup.write;

/** The failpoints of writing and deleting a backup; the numbers are the steps in this package. */
public final class BackupFailpoints {
    public static final String BEFORE_LOCK = "backup.1.before";
    public static final String AFTER_LOCK = "backup.1.after";
    public static final String AFTER_CUT = "backup.2.after";
    public static final String AFTER_NOTE = "backup.3.after";
    public static final String AFTER_CLAIMS = "backup.4.after";
    /** On the node that has the part, before it reads it. */
    public static final String BEFORE_PART = "backup.5.before";
    /** On the node that has the statement. */
    public static final String AFTER_FILE = "backup.5.after";
    public static final String AFTER_CONTENTS = "backup.6.after";
    public static final String AFTER_MANIFEST = "backup.7.after";
    public static final String AFTER_TIDY = "backup.8.after";
    public static final String DROP_BEFORE_NOTE = "erase.1.before";
    public static final String DROP_AFTER_NOTE = "erase.1.after";
    public static final String DROP_AFTER_MANIFEST = "erase.2.after";
    public static final String DROP_AFTER_SWEEP = "erase.3.after";
    public static final String DROP_AFTER_RELEASE = "erase.4.after";

    private BackupFailpoints() {}
}
