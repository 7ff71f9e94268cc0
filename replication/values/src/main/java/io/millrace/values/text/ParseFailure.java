package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;

/**
 * A row that cannot be read, on its way to the decoder, which adds the row's number and turns it into a {@link UserException}.
 * Without a stack trace: a topic full of bad messages must not cost more than a good one.
 */
public final class ParseFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_BYTES = 160;

    private final ErrorCode code;
    /** Where in the buffer reading stopped. */
    private final int position;
    private final boolean ofRow;
    private final boolean isCutOff;

    public ParseFailure(ErrorCode code, String message, int position) {
        // Running out of bytes inside a number is no parse error to ClickHouse.
        this(code, message, position,
                code != ErrorCode.ATTEMPT_TO_READ_AFTER_EOF && code != ErrorCode.TOO_DEEP_RECURSION
                        && code != ErrorCode.DECIMAL_OVERFLOW,
                false);
    }

    private ParseFailure(ErrorCode code, String message, int position, boolean ofRow, boolean isCutOff) {
        super(message, null, false, false);
        this.code = code;
        this.position = position;
        this.ofRow = ofRow;
        this.isCutOff = isCutOff;
    }

    public ErrorCode code() {
        return code;
    }

    public int position() {
        return position;
    }

    /** Whether ClickHouse counts this among the errors of a row, which have the row's number and can be skipped. */
    public boolean isOfRow() {
        return ofRow;
    }

    /** Whether the bytes ended too early, although the position is not their end. */
    public boolean isCutOff() {
        return isCutOff;
    }

    public ParseFailure with(String more) {
        return new ParseFailure(code, getMessage() + ": " + more, position, ofRow, isCutOff);
    }

    /** The same, as an error of what stands before the rows. */
    public ParseFailure inHeader() {
        return new ParseFailure(code, getMessage() + ": (while reading header)", position, false, isCutOff);
    }

    public UserException toUser() {
        return new UserException(code, String.valueOf(getMessage()));
    }

    public static ParseFailure expected(String what, byte[] b, int p, int end) {
        String message = "Cannot parse input: expected '" + escaped(what) + "'";
        if (p >= end) {
            return new ParseFailure(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED, message + " at end of stream", p);
        }
        return new ParseFailure(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED,
                message + " before: '" + escaped(shown(b, p, end, SHOWN_BYTES)) + "'", p);
    }

    /** Its position is that of the quote, so that the lines after it are still read if the row is skipped. */
    static ParseFailure openQuote(byte[] b, int p, int end) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_QUOTED_STRING,
                "The quote of a CSV field is never closed: '" + escaped(shown(b, p, end, SHOWN_BYTES)) + "'", p, true,
                true);
    }

    /** The failure without a message, for when {@link ReadContext#tellsWhy} is off. */
    public static ParseFailure untold(int p) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_TEXT, "no value", p);
    }

    public static ParseFailure afterEnd(int p) {
        return new ParseFailure(ErrorCode.ATTEMPT_TO_READ_AFTER_EOF, "Attempt to read after eof", p);
    }

    public static String shown(byte[] b, int p, int end, int max) {
        return new String(b, p, Math.max(0, Math.min(max, end - p)), StandardCharsets.UTF_8);
    }

    /** As inside a quoted literal. */
    public static String escaped(String text) {
        return TextEscapes.escaped(text, '\'');
    }
}
