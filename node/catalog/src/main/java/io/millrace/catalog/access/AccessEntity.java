package io.millrace.catalog.access;

import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Locale;
import java.util.UUID;

/** Something that a {@link Directory} holds. */
public sealed interface AccessEntity permits Grantee, RowPolicy, SettingsProfile, Quota {
    /** Outlives a RENAME, but not an OR REPLACE. */
    UUID id();

    String name();

    /** Unique among the entities of its kind. */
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

    /** @param key a {@link #fullName} */
    static UserException missing(AccessKind kind, String key) {
        return new UserException(switch (kind) {
            case USER -> ErrorCode.UNKNOWN_USER;
            case ROLE -> ErrorCode.UNKNOWN_ROLE;
            case ROW_POLICY -> ErrorCode.UNKNOWN_ROW_POLICY;
            case SETTINGS_PROFILE -> ErrorCode.THERE_IS_NO_PROFILE;
            case QUOTA -> ErrorCode.UNKNOWN_QUOTA;
        }, "There is no " + title(kind, key));
    }

    /** For messages. */
    static String title(AccessKind kind, String key) {
        return kind.words().toLowerCase(Locale.ROOT) + " "
                + (kind == AccessKind.ROW_POLICY ? key : SqlText.quotedIdentifier(key));
    }
}
