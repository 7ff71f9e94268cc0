package io.millrace.database.activity;

import io.millrace.sql.parser.SqlWords;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The text of a statement as others may read it: without data, without secrets, and not too long. Thread-safe. */
public final class LoggedText {
    static final String HIDDEN = "[HIDDEN]";
    static final int MAX_BYTES = 100_000;

    private final String text;
    private final boolean hasSecret;
    /** Computed lazily; 0 until then. */
    private volatile long shapeHash;

    private LoggedText(String text, boolean hasSecret) {
        this.text = text;
        this.hasSecret = hasSecret;
    }

    /** @param maxChars 0 for as many as are allowed */
    static LoggedText of(byte[] sent, int sqlBytes, long maxChars) {
        String whole = new String(sent, 0, Math.min(sqlBytes, MAX_BYTES), StandardCharsets.UTF_8).strip();
        Optional<String> start = SqlWords.beforeSecret(whole);
        String shown = start.map(safe -> safe + HIDDEN).orElse(whole);
        return new LoggedText(maxChars > 0 && shown.length() > maxChars ? shown.substring(0, (int) maxChars) : shown,
                start.isPresent() || sqlBytes > MAX_BYTES);
    }

    static LoggedText of(InitialQuery query) {
        return new LoggedText(query.text(), query.hasSecret());
    }

    public String text() {
        return text;
    }

    /** Whether an error message, which may quote the statement, could give away a secret. */
    boolean hasSecret() {
        return hasSecret;
    }

    /** See {@link SqlWords#shapeHash}. */
    public long shapeHash() {
        if (shapeHash == 0) {
            shapeHash = SqlWords.shapeHash(text);
        }
        return shapeHash;
    }
}
