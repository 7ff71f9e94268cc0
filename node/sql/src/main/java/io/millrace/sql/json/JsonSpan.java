package io.millrace.sql.json;

/**
 * Where a value stands in a JSON text, as one long: its start in the upper half and its end in the lower. Both count from the start of the
 * text, so a span stays true when the text is copied.
 */
public final class JsonSpan {
    /** The text has no such value, or is not valid. */
    public static final long MISSING = 0;

    /** Set in all spans of a text with a Unicode escape that lacks digits. What such an escape means depends on the bytes behind it. */
    static final long BROKEN_ESCAPE = Long.MIN_VALUE;

    private JsonSpan() {}

    static long of(int from, int endExclusive) {
        return (long) from << Integer.SIZE | endExclusive;
    }

    public static boolean isFound(long span) {
        return endExclusive(span) != 0;
    }

    public static boolean hasBrokenEscape(long span) {
        return (span & BROKEN_ESCAPE) != 0;
    }

    static int from(long span) {
        return (int) (span >>> Integer.SIZE) & Integer.MAX_VALUE;
    }

    static int endExclusive(long span) {
        return (int) span;
    }
}
