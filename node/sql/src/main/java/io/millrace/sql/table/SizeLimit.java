package io.millrace.sql.table;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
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
    @SuppressWarnings("ImmutableEnumChecker") // keys are immutable
    public enum Kind {
        /** Rows that scans give. */
        READ(QuerySettings.MAX_ROWS_TO_READ, QuerySettings.MAX_BYTES_TO_READ, QuerySettings.READ_OVERFLOW_MODE,
                "rows or bytes to read", ErrorCode.TOO_MANY_ROWS,
                ErrorCode.TOO_MANY_BYTES),
        /** The same for the part of a query that one shard runs. */
        READ_LEAF(QuerySettings.MAX_ROWS_TO_READ_LEAF, QuerySettings.MAX_BYTES_TO_READ_LEAF,
                QuerySettings.READ_OVERFLOW_MODE_LEAF, "rows or bytes to read on leaf node", ErrorCode.TOO_MANY_ROWS,
                ErrorCode.TOO_MANY_BYTES),
        /** Rows that are answered. */
        RESULT(QuerySettings.MAX_RESULT_ROWS, QuerySettings.MAX_RESULT_BYTES, QuerySettings.RESULT_OVERFLOW_MODE,
                "result", ErrorCode.TOO_MANY_ROWS_OR_BYTES),
        /** Rows that ORDER BY keeps. */
        SORT(QuerySettings.MAX_ROWS_TO_SORT, QuerySettings.MAX_BYTES_TO_SORT, QuerySettings.SORT_OVERFLOW_MODE,
                "result", ErrorCode.TOO_MANY_ROWS_OR_BYTES),
        /** Groups. */
        GROUP_BY(QuerySettings.MAX_ROWS_TO_GROUP_BY, null, QuerySettings.GROUP_BY_OVERFLOW_MODE,
                "rows to GROUP BY", ErrorCode.TOO_MANY_ROWS),
        /** Different rows. */
        DISTINCT(QuerySettings.MAX_ROWS_IN_DISTINCT, QuerySettings.MAX_BYTES_IN_DISTINCT,
                QuerySettings.DISTINCT_OVERFLOW_MODE,
                "DISTINCT", ErrorCode.SET_SIZE_LIMIT_EXCEEDED),
        /** Rows of a subquery behind IN. */
        SET(QuerySettings.MAX_ROWS_IN_SET, QuerySettings.MAX_BYTES_IN_SET, QuerySettings.SET_OVERFLOW_MODE,
                "IN-set", ErrorCode.SET_SIZE_LIMIT_EXCEEDED),
        /** Rows of the side that a join keeps. */
        JOIN(QuerySettings.MAX_ROWS_IN_JOIN, QuerySettings.MAX_BYTES_IN_JOIN, QuerySettings.JOIN_OVERFLOW_MODE,
                "JOIN", ErrorCode.SET_SIZE_LIMIT_EXCEEDED);

        private final SettingKey<Long> rows;
        private final @Nullable SettingKey<Long> bytes;
        private final SettingKey<String> mode;
        private final String shown;
        private final ErrorCode ofRows;
        private final ErrorCode ofBytes;

        Kind(SettingKey<Long> rows, @Nullable SettingKey<Long> bytes, SettingKey<String> mode, String shown,
                ErrorCode code) {
            this(rows, bytes, mode, shown, code, code);
        }

        Kind(SettingKey<Long> rows, @Nullable SettingKey<Long> bytes, SettingKey<String> mode, String shown,
                ErrorCode ofRows, ErrorCode ofBytes) {
            this.rows = rows;
            this.bytes = bytes;
            this.mode = mode;
            this.shown = shown;
            this.ofRows = ofRows;
            this.ofBytes = ofBytes;
        }

        /** The settings for rows and for bytes. */
        List<SettingKey<Long>> maxima() {
            return bytes == null ? List.of(rows) : List.of(rows, bytes);
        }

        SettingKey<String> mode() {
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
                .flatMap(kind -> Stream.concat(kind.maxima().stream(), Stream.of(kind.mode)))
                .anyMatch(key -> key.name().equals(name));
    }

    /** As the settings of a query have it. */
    public static SizeLimit of(Kind kind, QueryContext context) {
        ProfileLimits limits = context.profileLimits();
        return of(kind, kind == Kind.READ_LEAF ? context.guards() : context.settings(),
                limits.isBinding() ? of(kind, limits.settings(), null) : null);
    }

    private static SizeLimit of(Kind kind, SettingValues settings, @Nullable SizeLimit ofProfile) {
        return new SizeLimit(kind, settings.get(kind.rows), kind.bytes == null ? 0 : settings.get(kind.bytes),
                Overflow.valueOf(settings.get(kind.mode).toUpperCase(Locale.ROOT)), ofProfile);
    }

    /** Whether any size is too much. */
    public boolean isSet() {
        return maxRows > 0 || maxBytes > 0 || (ofProfile != null && ofProfile.isSet());
    }

    /** As {@link #allows}, for what scans have read. A subquery with SETTINGS counts for itself, but the profile limits the sum. */
    boolean allowsReadOf(QueryContext context) {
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
