package io.millrace.sql.table;

import io.millrace.sql.settings.SettingType;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A limit of rows and bytes that settings put to one part of a query, and what happens at more.
 *
 * @param maxRows 0 for no limit
 * @param maxBytes 0 for no limit
 * @param ofProfile the limit of a read-only user's profile, which holds besides
 */
public record SizeLimit(Kind kind, long maxRows, long maxBytes, Overflow overflow, @Nullable SizeLimit ofProfile) {

    /** What is limited. */
    public enum Kind {
        /** Rows that scans give. */
        READ("rows_to_read", "bytes_to_read", "read", "rows or bytes to read", ErrorCode.TOO_MANY_ROWS,
                ErrorCode.TOO_MANY_BYTES),
        /** Rows that are answered. */
        RESULT("result_rows", "result_bytes", "result", "result", ErrorCode.TOO_MANY_ROWS_OR_BYTES),
        /** Rows that ORDER BY keeps. */
        SORT("rows_to_sort", "bytes_to_sort", "sort", "result", ErrorCode.TOO_MANY_ROWS_OR_BYTES),
        /** Groups. */
        GROUP_BY("rows_to_group_by", "", "group_by", "rows to GROUP BY", ErrorCode.TOO_MANY_ROWS),
        /** Different rows. */
        DISTINCT("rows_in_distinct", "bytes_in_distinct", "distinct", "DISTINCT", ErrorCode.SET_SIZE_LIMIT_EXCEEDED),
        /** Rows of a subquery behind IN. */
        SET("rows_in_set", "bytes_in_set", "set", "IN-set", ErrorCode.SET_SIZE_LIMIT_EXCEEDED),
        /** Rows of the side that a join keeps. */
        JOIN("rows_in_join", "bytes_in_join", "join", "JOIN", ErrorCode.SET_SIZE_LIMIT_EXCEEDED);

        private final String rows;
        private final String bytes;
        private final String mode;
        private final String shown;
        private final ErrorCode ofRows;
        private final ErrorCode ofBytes;

        Kind(String rows, String bytes, String mode, String shown, ErrorCode code) {
            this(rows, bytes, mode, shown, code, code);
        }

        Kind(String rows, String bytes, String mode, String shown, ErrorCode ofRows, ErrorCode ofBytes) {
            this.rows = "max_" + rows;
            this.bytes = "max_" + bytes;
            this.mode = mode + "_overflow_mode";
            this.shown = shown;
            this.ofRows = ofRows;
            this.ofBytes = ofBytes;
        }

        /** The names of the settings for rows and for bytes. */
        List<String> maxima() {
            return List.of(rows, bytes);
        }

        String mode() {
            return mode;
        }
    }

    /** What happens at more. */
    public enum Overflow {
        /** The query fails. */
        THROW,
        /** It goes on with what it has. */
        BREAK,
        /** GROUP BY alone: no further groups, but all rows of those it has. */
        ANY
    }

    /** Whether a setting is about one of these limits. */
    public static boolean isSetting(String name) {
        return Stream.of(Kind.values())
                .anyMatch(k -> name.equals(k.rows) || name.equals(k.bytes) || name.equals(k.mode));
    }

    /** As the settings of a query have it. */
    public static SizeLimit of(Kind kind, QueryContext context) {
        return new SizeLimit(kind, context.settingLong(kind.rows, 0), context.settingLong(kind.bytes, 0),
                overflow(context.setting(kind.mode).orElse("throw")), ofProfile(kind, context.profileLimits()));
    }

    private static @Nullable SizeLimit ofProfile(Kind kind, ProfileLimits limits) {
        Map<String, String> profile = limits.settings();
        return !limits.isBinding() ? null
                : new SizeLimit(kind, SettingType.Whole.toLong(profile.getOrDefault(kind.rows, "0")),
                        SettingType.Whole.toLong(profile.getOrDefault(kind.bytes, "0")),
                        overflow(profile.getOrDefault(kind.mode, "throw")), null);
    }

    private static Overflow overflow(String mode) {
        return Overflow.valueOf(mode.toUpperCase(Locale.ROOT));
    }

    /** As {@link #allows}, for what scans have read. A subquery with SETTINGS counts for itself, but the profile limits the sum. */
    public boolean allowsReadOf(QueryContext context) {
        boolean isAllowed = allowsOwn(context.readRows(), context.readBytes());
        if (ofProfile == null) {
            return isAllowed;
        }
        QueryContext statement = context.outermost();
        return ofProfile.allows(statement.readRows(), statement.readBytes()) && isAllowed;
    }

    /**
     * To be asked after each block.
     *
     * @return false when that is too much, and what there is shall do
     * @throws UserException when it is too much
     */
    public boolean allows(long rows, long bytes) {
        boolean isAllowed = allowsOwn(rows, bytes);
        return (ofProfile == null || ofProfile.allows(rows, bytes)) && isAllowed;
    }

    private boolean allowsOwn(long rows, long bytes) {
        boolean tooManyRows = maxRows > 0 && rows > maxRows;
        if (!tooManyRows && (maxBytes == 0 || bytes <= maxBytes)) {
            return true;
        }
        if (overflow == Overflow.THROW) {
            throw new UserException(tooManyRows ? kind.ofRows : kind.ofBytes, "Limit for " + kind.shown
                    + " exceeded, " + (tooManyRows
                            ? "max rows: " + maxRows + ", current rows: " + rows + " (see " + kind.rows
                            : "max bytes: " + maxBytes + ", current bytes: " + bytes + " (see " + kind.bytes)
                    + ")");
        }
        return false;
    }
}
