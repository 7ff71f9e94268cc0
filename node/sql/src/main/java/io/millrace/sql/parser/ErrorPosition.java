package io.millrace.sql.parser;

/** The cause of a syntax error whose place in the text is known. */
public final class ErrorPosition extends Exception {
    private static final long serialVersionUID = 1L;

    private final int offsetBytes;

    ErrorPosition(int offsetBytes) {
        super("at byte " + offsetBytes, null, false, false);
        this.offsetBytes = offsetBytes;
    }

    /** Returns the number of bytes before the mistake. */
    public int offsetBytes() {
        return offsetBytes;
    }
}
