package io.millrace.sql.syntax;

/** What access statements make, change and show. */
public enum AccessKind {
    USER, ROLE, ROW_POLICY, SETTINGS_PROFILE, QUOTA;

    /** As in a statement: {@code ROW POLICY}. */
    public String words() {
        return name().replace('_', ' ');
    }
}
