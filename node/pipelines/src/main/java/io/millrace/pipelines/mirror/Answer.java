package io.millrace.pipelines.mirror;

/**
 * One answer to a question about a column.
 *
 * @param value the new name, the type, or the text of the value; otherwise empty
 */
public record Answer(Kind kind, String column, String value) {
    public enum Kind {
        /** Its stored values belong to the column {@code value}, which may be itself. */
        RENAME,
        /** Its stored values are gone. */
        DROP,
        /** It gets a type, to which its stored values are converted. */
        RETYPE,
        /** Older rows have a value in this new column. */
        FILL,
        FILL_WITH_NULL,
        /** Older rows cannot get a value in this new column, and are deleted. */
        DELETE_ROWS
    }

    /** What a person writes. */
    public String text() {
        return switch (kind) {
            case RENAME -> value.equals(column) ? "keep " + column : "rename " + column + " to " + value;
            case DROP -> "drop " + column;
            case RETYPE -> retypePrefix(column) + value;
            case FILL -> "fill " + column + " with " + (value.isEmpty() ? "an empty text" : value);
            case FILL_WITH_NULL -> "fill " + column + " with NULL";
            case DELETE_ROWS -> "delete the rows without " + column;
        };
    }

    static String retypePrefix(String column) {
        return "convert " + column + " to ";
    }
}
