package io.millrace.folders.statement;

/** The numbers are the steps in {@code package-info}. */
public final class FolderFailpoints {
    /** The steps are planned, and nothing is stored yet. */
    public static final String BEFORE_NOTING = "folder.3.before";
    /** A step is about to run. */
    public static final String BEFORE_STEP = "folder.4.before";
    /** A step has run, and what it has settled is not stored yet. */
    public static final String AFTER_STEP = "folder.4.after";
    /** No step is left, and the files' definitions are not stored yet. */
    public static final String BEFORE_ENDING = "folder.5.before";

    /** All is stored, and the client does not know yet. */
    public static final String AFTER_ENDING = "folder.5.after";

    private FolderFailpoints() {}
}
