package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Moves over JSON text, eight bytes at a time where it can, and skips values that nobody wants. Stateless. */
public final class JsonScan {
    public static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long ONES = 0x0101010101010101L;
    private static final long HIGHS = 0x8080808080808080L;
    private static final long QUOTES = ONES * '"';
    private static final long BACKSLASHES = ONES * '\\';
    /** The words of JSON, as {@link #LONGS} reads them. */
    private static final int NULL = 'n' | 'u' << 8 | 'l' << 16 | 'l' << 24;
    private static final int TRUE = 't' | 'r' << 8 | 'u' << 16 | 'e' << 24;
    private static final long FALSE = 'f' | 'a' << 8 | 'l' << 16 | 's' << 24 | (long) 'e' << 32;
    private static final short EMPTY_ARRAY = '[' | ']' << 8;
    private static final long FIVE_BYTES = (1L << 40) - 1;

    private JsonScan() {}

    public static int skipSpace(byte[] b, int p, int end) {
        return p < end && b[p] > ' ' ? p : afterSpace(b, p, end); // mostly there is none, and a loop is slow to begin
    }

    private static int afterSpace(byte[] b, int p, int end) {
        int q = p;
        while (q < end && isSpace(b[q])) {
            q++;
        }
        return q;
    }

    /** ClickHouse's white space: also vertical tab and form feed. */
    static boolean isSpace(byte c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    /** The first quote or backslash at or after {@code p}, or {@code end}. */
    public static int quoteOrBackslash(byte[] b, int p, int end) {
        return Math.min(end, quoteOrBackslashOrBeyond(b, p, end));
    }

    /**
     * As {@link #quoteOrBackslash}, but if there is none, the result may also lie beyond {@code end}. The search for the next string has to
     * wait for this result, so it pays for a caller that compares the result with {@code end} anyway.
     */
    public static int quoteOrBackslashOrBeyond(byte[] b, int p, int end) {
        if (p > b.length - 2 * Long.BYTES) {
            return inLoop(b, p, end);
        }
        // Most strings end before a loop would have begun.
        long hits = quotesAndBackslashes((long) LONGS.get(b, p));
        int q = p;
        if (hits == 0) {
            q += Long.BYTES;
            hits = quotesAndBackslashes((long) LONGS.get(b, q));
            if (hits == 0) {
                return inLoop(b, q + Long.BYTES, end);
            }
        }
        return q + (Long.numberOfTrailingZeros(hits) >>> 3);
    }

    private static int inLoop(byte[] b, int p, int end) {
        int q = p;
        int lastWord = Math.min(end - 1, b.length - Long.BYTES);
        for (; q <= lastWord; q += Long.BYTES) {
            long hits = quotesAndBackslashes((long) LONGS.get(b, q));
            if (hits != 0) {
                return Math.min(end, q + (Long.numberOfTrailingZeros(hits) >>> 3));
            }
        }
        while (q < end && b[q] != '"' && b[q] != '\\') {
            q++;
        }
        return Math.min(end, q);
    }

    /** The lowest bit that is set marks the first of them. Bits above it may be wrong. */
    private static long quotesAndBackslashes(long word) {
        long x = word ^ QUOTES;
        long y = word ^ BACKSLASHES;
        return (x - ONES | y - ONES) & ~word & HIGHS;
    }

    public static int expect(char c, byte[] b, int p, int end) {
        if (p < end && b[p] == c) {
            return p + 1;
        }
        throw ParseFailure.expected(String.valueOf(c), b, p, end);
    }

    /** Reads the rest of {@code word}, whose first byte the caller has seen at {@code p}. */
    public static int expectWord(String word, byte[] b, int p, int end) {
        for (int i = 1; i < word.length(); i++) {
            if (p + i >= end || b[p + i] != word.charAt(i)) {
                throw ParseFailure.expected(word, b, Math.min(p + i, end), end);
            }
        }
        return p + word.length();
    }

    /** Skips white space, a comma, white space. */
    public static int expectSpacedComma(byte[] b, int p, int end) {
        return skipSpace(b, expect(',', b, skipSpace(b, p, end), end), end);
    }

    public static boolean isDigit(byte c) {
        return c >= '0' && c <= '9';
    }

    static int skipString(byte[] b, int p, int end) {
        int q = p + 1;
        while (true) {
            q = quoteOrBackslash(b, q, end);
            if (q >= end) {
                throw noClosingQuote(q);
            }
            if (b[q] == '"') {
                return q + 1;
            }
            q += 2;
        }
    }

    static ParseFailure noClosingQuote(int p) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_QUOTED_STRING,
                "Cannot parse JSON string: expected closing quote", p);
    }

    public static ParseFailure noOpeningQuote(int p) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_QUOTED_STRING,
                "Cannot parse JSON string: expected opening quote", p);
    }

    /**
     * As {@link #skipValue}, and short enough to be compiled into a loop that skips most fields of each message: plain strings, words
     * and numbers without an exponent need no call.
     */
    public static int skipField(byte[] b, int p, int end, int depthLeft) {
        int q = depthLeft < 0 ? -1 : afterPlainValue(b, p, end);
        return q >= 0 ? q : skipValue(b, p, end, "", depthLeft);
    }

    /** The end of a string without escapes, a word, {@code []}, or a number without an exponent; else -1. */
    private static int afterPlainValue(byte[] b, int p, int end) {
        if (p > b.length - Long.BYTES) {
            return -1;
        }
        long word = (long) LONGS.get(b, p);
        byte c = (byte) word;
        int q;
        if (c == '"') {
            q = quoteOrBackslashOrBeyond(b, p + 1, end);
            return q < end && b[q] == '"' ? q + 1 : -1;
        } else if (isDigit(c) || c == '-' && isDigit((byte) (word >>> 8))) {
            q = afterPlainNumber(b, p, word);
        } else if ((int) word == NULL || (int) word == TRUE) {
            q = p + 4;
        } else if ((word & FIVE_BYTES) == FALSE) {
            q = p + 5;
        } else if ((short) word == EMPTY_ARRAY) {
            q = p + 2;
        } else {
            return -1;
        }
        return q <= end ? q : -1;
    }

    /** May look beyond the end of the text. -1 for an exponent or a second point, and near the end of the array. */
    private static int afterPlainNumber(byte[] b, int p, long firstWord) {
        int q = p;
        long word = firstWord;
        long others = nonDigits(word) & ~0xFFL; // the first byte may be a minus
        boolean hasPoint = false;
        while (true) {
            if (others == 0) {
                q += Long.BYTES;
                if (q > b.length - Long.BYTES) {
                    return -1;
                }
                word = (long) LONGS.get(b, q);
                others = nonDigits(word);
                continue;
            }
            int shift = Long.numberOfTrailingZeros(others) - 7;
            byte c = (byte) (word >>> shift);
            if (c != '.' || hasPoint) {
                return c == '.' || c == 'e' || c == 'E' ? -1 : q + (shift >>> 3);
            }
            hasPoint = true;
            others &= others - 1;
        }
    }

    /** High bits mark the bytes that are no digits. Those behind a byte that is not ASCII may be wrong. */
    private static long nonDigits(long word) {
        long values = word ^ ONES * '0';
        return (values + ONES * (0x80 - 10) | values) & HIGHS;
    }

    /** Skips any value; {@code key} is for errors, and may be empty. */
    public static int skipValue(byte[] b, int p, int end, String key, int depthLeft) {
        if (depthLeft < 0) {
            throw new ParseFailure(ErrorCode.TOO_DEEP_RECURSION, "JSON is too deep for key '" + key + "'", p);
        }
        if (p >= end) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Unexpected EOF for key '" + key + "'", p);
        }
        byte c = b[p];
        return switch (c) {
            case '"' -> skipString(b, p, end);
            case 'n' -> expectWord("null", b, p, end);
            case 't' -> expectWord("true", b, p, end);
            case 'f' -> expectWord("false", b, p, end);
            case '[' -> skipArray(b, p, end, key, depthLeft);
            case '{' -> skipObject(b, p, end, key, depthLeft);
            case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9', '-', '+', '.' -> skipNumber(b, p, end, key);
            default -> throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Cannot read JSON field here: '"
                    + ParseFailure.shown(b, p, end, 10) + "'. Unexpected symbol '" + (char) (c & 0xFF) + "'"
                    + (key.isEmpty() ? "" : " for key " + key), p);
        };
    }

    /** A value of the array or object that has {@code depthLeft}. */
    private static int skipInner(byte[] b, int p, int end, String key, int depthLeft) {
        int q = depthLeft <= 0 ? -1 : afterPlainValue(b, p, end);
        return q >= 0 ? q : skipValue(b, p, end, key, depthLeft - 1);
    }

    private static int skipArray(byte[] b, int p, int end, String key, int depthLeft) {
        int q = skipSpace(b, p + 1, end);
        if (q < end && b[q] == ']') {
            return q + 1;
        }
        while (true) {
            q = skipSpace(b, skipInner(b, q, end, key, depthLeft), end);
            if (q < end && b[q] == ',') {
                q = skipSpace(b, q + 1, end);
            } else if (q < end && b[q] == ']') {
                return q + 1;
            } else {
                throw unexpected(key, q);
            }
        }
    }

    private static int skipObject(byte[] b, int p, int end, String key, int depthLeft) {
        int q = skipSpace(b, p + 1, end);
        while (true) {
            if (q >= end) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Unexpected EOF for key '" + key + "'", q);
            }
            if (b[q] == '}') {
                return q + 1;
            }
            if (b[q] != '"') {
                throw unexpected(key, q);
            }
            q = skipSpace(b, skipString(b, q, end), end);
            if (q >= end || b[q] != ':') {
                throw unexpected(key, q);
            }
            q = skipSpace(b, skipInner(b, skipSpace(b, q + 1, end), end, key, depthLeft), end);
            if (q < end && b[q] == ',') {
                q = skipSpace(b, q + 1, end);
            }
        }
    }

    private static int skipNumber(byte[] b, int p, int end, String key) {
        int q = p;
        if (b[q] == '+' || b[q] == '-') {
            q++;
        }
        int digits = 0;
        while (q < end && isDigit(b[q])) {
            q++;
            digits++;
        }
        if (q < end && b[q] == '.') {
            q++;
            while (q < end && isDigit(b[q])) {
                q++;
                digits++;
            }
        }
        if (digits > 0 && q < end && (b[q] == 'e' || b[q] == 'E')) {
            q++;
            if (q < end && (b[q] == '+' || b[q] == '-')) {
                q++;
            }
            int exponentFrom = q;
            while (q < end && isDigit(b[q])) {
                q++;
            }
            if (q == exponentFrom) {
                digits = 0;
            }
        }
        if (digits == 0 || q < end && b[q] == '.') {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Expected a number field for key '" + key + "'", q);
        }
        return q;
    }

    private static ParseFailure unexpected(String key, int p) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA, "Unexpected symbol for key '" + key + "'", p);
    }

    /** Skips an object or array whose inside is not checked: only its own brackets are counted, strings apart. */
    public static int skipBalanced(char open, char close, byte[] b, int p, int end) {
        // It stops only at brackets and backslashes. The number of quotes before one tells whether it is inside a string.
        int balance = 0;
        int quoteCount = 0;
        for (int q = p; q < end && q <= b.length - Long.BYTES;) {
            long word = (long) LONGS.get(b, q);
            long stops = ((word ^ open * ONES) - ONES | (word ^ close * ONES) - ONES | (word ^ BACKSLASHES) - ONES)
                    & ~word & HIGHS;
            long differences = word ^ QUOTES;
            long quotes = ~((differences & ~HIGHS) + ~HIGHS | differences) & HIGHS;
            if (stops == 0) {
                quoteCount += Long.bitCount(quotes);
                q += Long.BYTES;
                continue;
            }
            quoteCount += Long.bitCount(quotes & stops - 1 & ~stops);
            q += Long.numberOfTrailingZeros(stops) >>> 3;
            byte c = b[q++];
            if (quoteCount % 2 != 0) {
                q += c == '\\' ? 1 : 0;
            } else if (c == open) {
                balance++;
            } else if (c == close && --balance == 0 && q <= end) {
                return q;
            }
        }
        return skipBalancedByBytes(open, close, b, p, end);
    }

    /** The same at the end of an array, and for text that is broken. */
    static int skipBalancedByBytes(char open, char close, byte[] b, int p, int end) {
        int balance = 0;
        int q = p;
        while (q < end) {
            byte c = b[q];
            if (c == '"') {
                q = skipString(b, q, end);
                continue;
            }
            q++;
            if (c == open) {
                balance++;
            } else if (c == close && --balance == 0) {
                return q;
            }
        }
        throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                "JSON object/array should have equal number of opening and closing brackets", q);
    }
}
