package io.millrace.database.access;

import io.millrace.sql.syntax.AccessKind;
import java.util.UUID;

/** Something that a {@link Directory} holds. */
public sealed interface AccessEntity permits Grantee, RowPolicy, SettingsProfile, Quota {
    /** Outlives a RENAME, but not an OR REPLACE. */
    UUID id();

    String name();

    /** Tells it from the others of its kind. */
    default String fullName() {
        return name();
    }

    default AccessKind kind() {
        return switch (this) {
            case StoredUser _ -> AccessKind.USER;
            case Role _ -> AccessKind.ROLE;
            case RowPolicy _ -> AccessKind.ROW_POLICY;
            case SettingsProfile _ -> AccessKind.SETTINGS_PROFILE;
            case Quota _ -> AccessKind.QUOTA;
        };
    }
}
