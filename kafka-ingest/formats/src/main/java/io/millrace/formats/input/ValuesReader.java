package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import org.jspecify.annotations.Nullable;

/** Values: tuples of SQL literals; what is no literal goes to a {@link ValuesExpressionFallback}. */
final class ValuesReader extends RowReader {
    private static final int SHOWN_BYTES = 1024;
    private static final String NULL = "null";
    private static final String DEFAULT = "default";

    private final @Nullable ValuesExpressionFallback fallback;

    ValuesReader(Schema schema, FormatSettings settings, @Nullable ValuesExpressionFallback fallback) {
        super(schema, settings);
        this.fallback = settings.isOn(FormatSetting.INPUT_FORMAT_VALUES_INTERPRET_EXPRESSIONS) ? fallback : null;
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        // The data of a file, and so its byte order mark, follow VALUES and a line end.
        return ByteOrderMark.skip(b, JsonScan.skipSpace(b, p, end), end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        int q = skipComments(b, p, end);
        if (q < end && b[q] == ',' && rowNumber > 0) {
            q = skipComments(b, q + 1, end);
        }
        if (q >= end || b[q] == ';') {
            at = q;
            return NO_ROW;
        }
        q = JsonScan.skipSpace(b, JsonScan.expect('(', b, q, end), end);
        for (int i = 0; i < fields.size(); i++) {
            char delimiter = i + 1 < fields.size() ? ',' : ')';
            q = JsonScan.expect(delimiter, b, value(i, delimiter, b, q, end), end);
            q = JsonScan.skipSpace(b, q, end);
        }
        return q;
    }

    /** Skips white space and SQL's comments, which scripts have between rows. */
    private int skipComments(byte[] b, int p, int end) {
        int q = JsonScan.skipSpace(b, p, end);
        while (q + 1 < end && (b[q] == '-' && b[q + 1] == '-' || b[q] == '/' && b[q + 1] == '*')) {
            boolean isLine = b[q] == '-';
            int from = q + 2;
            int close = from;
            while (close < end
                    && !(isLine ? b[close] == '\n' : close > from && b[close - 1] == '*' && b[close] == '/')) {
                close++;
            }
            if (close >= end && (mayContinue || !isLine)) {
                throw new ParseFailure(ErrorCode.SYNTAX_ERROR, "Unterminated comment in VALUES", end);
            }
            q = JsonScan.skipSpace(b, Math.min(end, close + 1), end);
        }
        return q;
    }

    /** Returns the position of the delimiter after the value. */
    private int value(int column, char delimiter, byte[] b, int p, int end) {
        int before = fields.target().column(column).rowCount();
        int afterWord = fields.isNullAsDefault(column) ? FieldText.afterWord(NULL, b, p, end) : -1;
        if (afterWord < 0) {
            afterWord = FieldText.afterWord(DEFAULT, b, p, end);
        }
        if (afterWord >= 0) {
            int q = JsonScan.skipSpace(b, afterWord, end);
            if (q < end && b[q] == delimiter) {
                fields.appendOmitted(column);
                return q;
            }
        }
        ParseFailure failure;
        try {
            int q = JsonScan.skipSpace(b, fields.get(column).quoted(b, p, end), end);
            if (q < end && b[q] == delimiter) {
                return q;
            }
            failure = notAnExpression(column, b, p, end, q);
        } catch (ParseFailure e) {
            if (doesNotFit(e) && (b[p] == '{' || isLiteral(delimiter, b, p, end, e.position()))) {
                throw fields.ofColumn(e, column);
            }
            failure = e.code() == ErrorCode.UNKNOWN_ELEMENT_OF_ENUM ? e
                    : notAnExpression(column, b, p, end, e.position());
        }
        fields.target().column(column).truncate(before);
        int q = otherLiteral(column, delimiter, b, p, end);
        if (q >= 0) {
            return q;
        }
        fields.target().column(column).truncate(before);
        if (fallback == null) {
            throw failure;
        }
        int endOfExpression = fallback.end(b, p, end);
        if (endOfExpression >= end) {
            // Without the delimiter after it, the expression may be cut off.
            throw notAnExpression(column, b, p, end, end);
        }
        try {
            if (!fallback.append(b, p, endOfExpression, schema.field(column),
                    fields.target().column(column))) {
                fields.appendOmitted(column);
            }
        } catch (UserException e) {
            throw new ParseFailure(e.code(), String.valueOf(e.getMessage()), endOfExpression);
        }
        return endOfExpression;
    }

    /** Whether the text is a value, but none of the column's type. As an expression, CAST might change it. */
    private static boolean doesNotFit(ParseFailure e) {
        return e.code() == ErrorCode.ARGUMENT_OUT_OF_BOUND || e.code() == ErrorCode.DECIMAL_OVERFLOW
                || e.code() == ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE;
    }

    /** Whether reading failed in a number or string that is the whole value, or a whole element of an array or tuple. */
    private boolean isLiteral(char delimiter, byte[] b, int p, int end, int failedAt) {
        boolean isInside = b[p] == '[' || b[p] == '(';
        int q = p;
        do { // all that stands before the failure was read as literals
            while (q < end && isInside && "[](), \t\r\n".indexOf(b[q]) >= 0) {
                q++;
            }
            int next = afterScalar(b, q, end);
            if (next == q) {
                return false;
            }
            q = next;
        } while (isInside && q < failedAt);
        q = JsonScan.skipSpace(b, q, end);
        return q < end && (isInside ? b[q] == ',' || b[q] == ']' || b[q] == ')' : b[q] == delimiter);
    }

    private int afterScalar(byte[] b, int p, int end) {
        if (p < end && b[p] == '\'') {
            return fields.context.field.quoted(b, p, end);
        }
        int q = p;
        while (q < end && (JsonScan.isDigit(b[q]) || b[q] == '.' || (b[q] | 0x20) == 'e'
                || (b[q] == '-' || b[q] == '+') && (q == p || (b[q - 1] | 0x20) == 'e'))) {
            q++;
        }
        return Math.max(q, FieldText.afterWord(NULL, b, p, end));
    }

    /** A string for a number, or a number for a string; -1 when it is neither. */
    private int otherLiteral(int column, char delimiter, byte[] b, int p, int end) {
        try {
            if (p < end && b[p] == '\'') {
                FieldText text = fields.context.field;
                int q = JsonScan.skipSpace(b, text.quoted(b, p, end), end);
                byte[] copy = java.util.Arrays.copyOfRange(text.source, text.from, text.from + text.length);
                if (q < end && b[q] == delimiter) {
                    fields.get(column).whole(copy, 0, copy.length);
                    return q;
                }
                return -1;
            }
            int q = p;
            while (q < end && (JsonScan.isDigit(b[q]) || q == p && (b[q] == '-' || b[q] == '+') || b[q] == '.')) {
                q++;
            }
            int next = JsonScan.skipSpace(b, q, end);
            if (q > p && next < end && b[next] == delimiter) {
                fields.get(column).whole(b, p, q);
                return next;
            }
            return -1;
        } catch (ParseFailure e) {
            if (doesNotFit(e)) {
                throw fields.ofColumn(e, column);
            }
            // Not a literal of the other kind either; the caller reports its first failure.
            return -1;
        }
    }

    private ParseFailure notAnExpression(int column, byte[] b, int p, int end, int failedAt) {
        return new ParseFailure(ErrorCode.SYNTAX_ERROR, "Cannot parse expression of type "
                + schema.field(column).type().text() + " here: " + ParseFailure.shown(b, p, end, SHOWN_BYTES),
                failedAt);
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        int q = p;
        if (q < end && b[q] == ';') {
            q = skipComments(b, q + 1, end);
        }
        if (q < end) {
            throw new ParseFailure(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read data after semicolon", q);
        }
        return q;
    }

    @Override
    ParseFailure atRow(ParseFailure e, long rowNumber) {
        return e.code() == ErrorCode.SYNTAX_ERROR ? e : e.with(" at row " + (rowNumber - 1));
    }

    @Override
    boolean canResync() {
        return false;
    }
}
