package io.millrace.formats.spreadsheet;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ParseFailure;

/**
 * A value and its place in the file.
 *
 * @param column empty if it is about a whole line
 * @param value long ones are cut
 */
record Excerpt(long line, String column, String value) {
    private static final int SHOWN_CHARS = 80;

    Excerpt {
        value = value.length() > SHOWN_CHARS ? value.substring(0, SHOWN_CHARS) + "..." : value;
    }

    static Excerpt later(Excerpt one, Excerpt other) {
        return one.line > other.line ? one : other;
    }

    static Excerpt earlier(Excerpt one, Excerpt other) {
        return one.line > other.line ? other : one;
    }

    static String quoted(String text) {
        return "'" + ParseFailure.escaped(text) + "'";
    }

    /** A sentence, without its full stop, whose subject is the value. */
    String says(String predicate) {
        return "Line " + line + (column.isEmpty() ? "" : ", column " + column) + ": " + quoted(value) + " " + predicate;
    }

    UserException error(String predicate) {
        return new UserException(ErrorCode.INCORRECT_DATA, says(predicate));
    }

    /** For the middle of a sentence. */
    String shown() {
        return quoted(value) + " in line " + line;
    }
}
