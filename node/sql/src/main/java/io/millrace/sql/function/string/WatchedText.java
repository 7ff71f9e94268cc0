package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A text for regular expressions, whose backtracking may take practically forever: it checks periodically whether the statement must stop.
 * Not thread-safe.
 */
final class WatchedText implements CharSequence {
    private static final int CHARS_BETWEEN_CHECKS = 1 << 20;

    private final String text;
    private int unchecked;

    WatchedText(String text) {
        this.text = text;
    }

    /** @return one whose searches throw what {@link Allowance#checkRunning} throws */
    static Matcher matcher(Pattern pattern, String text) {
        return pattern.matcher(new WatchedText(text));
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        if (++unchecked == CHARS_BETWEEN_CHECKS) {
            unchecked = 0;
            Allowance.checkCurrent();
        }
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
