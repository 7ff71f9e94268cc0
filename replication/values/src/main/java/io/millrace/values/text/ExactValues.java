package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;

/** The spellings that {@code input_format_exact_values} allows. Each check throws {@link ParseFailure}. Stateless. */
public final class ExactValues {
    private static final String DATE = "0000-00-00";
    private static final int SHOWN_BYTES = 40;

    private ExactValues() {}

    /** Of the text that a reader has taken for a number. It may be empty. */
    public static void checkNumber(byte[] b, int from, int endExclusive) {
        int p = from < endExclusive && b[from] == '-' ? from + 1 : from;
        if (p == endExclusive || b[p] == '+' || b[p] == '0' && p + 1 < endExclusive && JsonScan.isDigit(b[p + 1])) {
            throw refused(b, from, endExclusive, "is no plain number");
        }
    }

    /** Of the text at {@code p}, before it is read as a date or time. */
    public static void checkDate(byte[] b, int p, int end) {
        for (int i = 0; i < DATE.length(); i++) {
            if (p + i == end || (DATE.charAt(i) == '-' ? b[p + i] != '-' : !JsonScan.isDigit(b[p + i]))) {
                throw refused(b, p, Math.min(end, p + DATE.length()), "is not a date as YYYY-MM-DD");
            }
        }
    }

    public static ParseFailure refused(byte[] b, int from, int endExclusive, String why) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_TEXT,
                "'" + ParseFailure.shown(b, from, endExclusive, SHOWN_BYTES) + "' " + why
                        + " (input_format_exact_values = 0 converts it if it can)",
                endExclusive);
    }
}
