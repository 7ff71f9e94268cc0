package io.millrace.pipelines.mirror;

/**
 * One answer that a user can give when a mirror, which is a copy of a source table, asks what has happened to a column of that table.
 *
 * @param value the new name for RENAME, the type for RETYPE, or the text of the value for FILL; otherwise empty
 */
public record Answer(Kind kind, String column, String value) {
    public enum Kind {
        /**
         * The column's stored values belong to the source column named by {@code value}. If that is the column's own name, the column is
         * kept.
         */
        RENAME,
        /** The source has dropped the column, so the mirror drops its stored values. */
        DROP,
        /** The column gets the type named by {@code value}, and its stored values are converted to that type. */
        RETYPE,
        /** The column is new, and the rows that are already stored get {@code value} in it. */
        FILL,
        FILL_WITH_NULL,
        /** The column is a new part of the key, for which the stored rows have no value, so those rows are deleted. */
        DELETE_ROWS,
        /** A table that has kept every change as a row gets the key that the changes now have. {@code column} lists its columns. */
        USE_KEY,
        KEEP_LOG,
        /** A change with NULL in this column of its key becomes a dead letter. */
        SET_ASIDE,
        /** The source tables of the topic are one table, so their changes may replace each other's rows. */
        ONE_TABLE,
        /** The user knows why the mirror may differ from its source, and wants no warning. */
        ACCEPT
    }

    /** Returns the answer as a user writes it in SYSTEM ANSWER MIRROR, such as {@code rename a to b}. */
    public String text() {
        return switch (kind) {
            case RENAME -> value.equals(column) ? "keep " + column : "rename " + column + " to " + value;
            case DROP -> "drop " + column;
            case RETYPE -> retypePrefix(column) + value;
            case FILL -> fillPrefix(column) + (value.isEmpty() ? "an empty text" : value);
            case FILL_WITH_NULL -> fillPrefix(column) + "NULL";
            case DELETE_ROWS -> "delete the rows without " + column;
            case USE_KEY -> "use the key " + column;
            case KEEP_LOG -> "keep the log";
            case SET_ASIDE -> "set aside the rows without " + column;
            case ONE_TABLE -> "treat the tables as one";
            case ACCEPT -> "accept the rows as they are";
        };
    }

    static String fillPrefix(String column) {
        return "fill " + column + " with ";
    }

    static String retypePrefix(String column) {
        return "convert " + column + " to ";
    }
}
