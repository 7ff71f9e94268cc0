package io.millrace.sql.json;

import io.millrace.values.text.JsonScan;
import java.util.HexFormat;

/**
 * Moves over JSON values and checks them, by the grammar of the JSON functions. That differs from the grammar of the input formats: commas
 * are required, and a number is any run of its usual characters after a first digit. Each method takes the position of a value's first
 * byte, and returns the position after the value or {@link #INVALID}. Used by one thread.
 */
final class JsonSkipper {
    static final int INVALID = -1;
    static final int MAX_DEPTH = 1000;

    private boolean hasBrokenEscape;

    /** Whether a string since the last call had a backslash and a {@code u} without four hexadecimal digits. Such a text is still valid. */
    boolean takeBrokenEscape() {
        boolean had = hasBrokenEscape;
        hasBrokenEscape = false;
        return had;
    }

    static int afterSpace(byte[] b, int from, int end) {
        return from < end && b[from] > ' ' ? from : afterAnySpace(b, from, end); // mostly there is none
    }

    private static int afterAnySpace(byte[] b, int from, int end) {
        int p = from;
        while (p < end && isSpace(b[p])) {
            p++;
        }
        return p;
    }

    static boolean isSpace(byte c) {
        return c == ' ' || c == '\n' || c == '\t' || c == '\r';
    }

    /** @param depth how many arrays and objects are around the value */
    int afterValue(byte[] b, int from, int end, int depth) {
        if (from >= end || depth > MAX_DEPTH) {
            return INVALID;
        }
        byte first = b[from];
        if (first == '"') {
            return afterString(b, from, end);
        }
        return first == '{' || first == '[' ? afterMembers(b, from, end, depth) : afterWordOrNumber(b, from, end);
    }

    int afterString(byte[] b, int from, int end) {
        int p = JsonScan.quoteOrBackslashOrBeyond(b, from + 1, end);
        return p < end && b[p] == '"' ? p + 1 : afterEscapes(b, p, end);
    }

    private int afterEscapes(byte[] b, int firstBackslash, int end) {
        int p = firstBackslash;
        while (p < end && b[p] == '\\') {
            if (p + 1 < end && b[p + 1] == 'u') {
                if (p + 5 >= end) {
                    return INVALID;
                }
                hasBrokenEscape |= !(HexFormat.isHexDigit(b[p + 2]) && HexFormat.isHexDigit(b[p + 3])
                        && HexFormat.isHexDigit(b[p + 4]) && HexFormat.isHexDigit(b[p + 5]));
            }
            p = JsonScan.quoteOrBackslash(b, p + 2, end);
        }
        return p < end ? p + 1 : INVALID;
    }

    /** From the end of a member's name, returns the start of its value. */
    static int afterColon(byte[] b, int from, int end) {
        int p = afterSpace(b, from, end);
        return p < end && b[p] == ':' ? afterSpace(b, p + 1, end) : INVALID;
    }

    private int afterMembers(byte[] b, int from, int end, int depth) {
        boolean isObject = b[from] == '{';
        int close = isObject ? '}' : ']';
        int p = afterSpace(b, from + 1, end);
        if (p < end && b[p] == close) {
            return p + 1;
        }
        while (p < end) {
            if (isObject) {
                if (b[p] != '"' || (p = afterString(b, p, end)) == INVALID || (p = afterColon(b, p, end)) == INVALID) {
                    return INVALID;
                }
            }
            if ((p = afterValue(b, p, end, depth + 1)) == INVALID || (p = afterSpace(b, p, end)) >= end) {
                return INVALID;
            }
            if (b[p] != ',') {
                return b[p] == close ? p + 1 : INVALID;
            }
            p = afterSpace(b, p + 1, end);
        }
        return INVALID;
    }

    private static int afterWordOrNumber(byte[] b, int from, int end) {
        byte first = b[from];
        if (first > '9') {
            return afterWord(first == 't' ? "true" : first == 'f' ? "false" : "null", b, from, end);
        }
        int p = first == '-' ? from + 1 : from;
        if (p >= end || !JsonScan.isDigit(b[p])) {
            return INVALID;
        }
        do {
            p++;
        } while (p < end && isOfNumber(b[p]));
        return p;
    }

    private static boolean isOfNumber(byte c) {
        return JsonScan.isDigit(c) || c == '.' || c == 'e' || c == 'E' || c == '-' || c == '+';
    }

    private static int afterWord(String word, byte[] b, int from, int end) {
        if (end - from < word.length()) {
            return INVALID;
        }
        for (int i = 0; i < word.length(); i++) {
            if (b[from + i] != word.charAt(i)) {
                return INVALID;
            }
        }
        return from + word.length();
    }
}
