package io.millrace.sql.json;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JsonScan;
import java.util.HexFormat;

/** Resolves and respells the escapes of JSON that {@link JsonSkipper} has accepted. Stateless. */
final class JsonStrings {
    /** Of an escape with four hexadecimal digits. */
    private static final int UNIT_LENGTH = 6;
    private static final String SHORT_ESCAPED = "\"\\\b\f\n\r\t";
    private static final String SHORT_ESCAPES = "\"\\bfnrt";
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGHS = 0x8080808080808080L;
    /** The first byte of U+2028 and U+2029 in UTF-8. */
    private static final byte SEPARATOR_LEAD = (byte) 0xE2;

    private JsonStrings() {}

    /** Writes the characters between two quotes, with their escapes resolved. */
    static void unescape(byte[] b, int from, int end, ByteSink out) {
        int i = from;
        while (i < end) {
            int plain = i;
            i = JsonScan.quoteOrBackslash(b, i, end);
            // A quote is met only where a broken escape has swallowed its backslash.
            while (i < end && b[i] == '"') {
                i = JsonScan.quoteOrBackslash(b, i + 1, end);
            }
            out.put(b, plain, i - plain);
            if (i >= end) {
                return;
            }
            byte escaped = b[i + 1];
            i += 2;
            switch (escaped) {
                case 'n' -> out.put('\n');
                case 't' -> out.put('\t');
                case 'r' -> out.put('\r');
                case 'b' -> out.put('\b');
                case 'f' -> out.put('\f');
                case 'u' -> i = unicode(b, i, end, out);
                default -> out.put(escaped);
            }
        }
    }

    private static int unicode(byte[] b, int digitsFrom, int end, ByteSink out) {
        char unit = hex(b, digitsFrom);
        int i = digitsFrom + 4;
        if (Character.isHighSurrogate(unit) && i + UNIT_LENGTH <= end && b[i] == '\\' && b[i + 1] == 'u') {
            char low = hex(b, i + 2);
            if (Character.isLowSurrogate(low)) {
                putUtf8(Character.toCodePoint(unit, low), out);
                return i + UNIT_LENGTH;
            }
        }
        putUtf8(Character.isSurrogate(unit) ? '?' : unit, out);
        return i;
    }

    /** Any other byte than a digit counts as 0. */
    private static char hex(byte[] b, int from) {
        int value = 0;
        for (int i = from; i < from + 4; i++) {
            value = value << 4 | (HexFormat.isHexDigit(b[i]) ? HexFormat.fromHexDigit(b[i]) : 0);
        }
        return (char) value;
    }

    private static void putUtf8(int codePoint, ByteSink out) {
        if (codePoint < 0x80) {
            out.put(codePoint);
            return;
        }
        int more = codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
        out.put(0xFF80 >> more | codePoint >> 6 * more);
        while (--more >= 0) {
            out.put(0x80 | codePoint >> 6 * more & 0x3F);
        }
    }

    /**
     * Writes a value without white space between its tokens, and with only the escapes that JSON needs.
     *
     * @param asFormats whether strings are spelled as in the JSON formats, which also escape U+2028 and U+2029
     */
    static void minify(byte[] b, int from, int end, boolean asFormats, ByteSink out) {
        boolean isQuoted = false;
        int copied = from;
        int i = from;
        while (i < end) {
            if (i <= end - Long.BYTES) {
                long word = (long) JsonScan.LONGS.get(b, i);
                if (isKeptWhole(word)) {
                    isQuoted ^= (Long.bitCount(equalBytes(word, '"')) & 1) != 0;
                    i += Long.BYTES;
                    continue;
                }
            }
            for (int stop = Math.min(end, i + Long.BYTES); i < stop;) {
                byte c = b[i];
                if (c == '\\') {
                    out.put(b, copied, i - copied);
                    copied = i = respell(b, i, end, asFormats, out);
                } else if (asFormats && c == SEPARATOR_LEAD && i + 2 < end && b[i + 1] == (byte) 0x80
                        && (b[i + 2] & 0xFE) == 0xA8) {
                    out.put(b, copied, i - copied);
                    out.put(b[i + 2] == (byte) 0xA8 ? "\\u2028" : "\\u2029");
                    copied = i += 3;
                } else if (!isQuoted && JsonSkipper.isSpace(c)) {
                    out.put(b, copied, i - copied);
                    copied = ++i;
                } else {
                    isQuoted ^= c == '"';
                    i++;
                }
            }
        }
        out.put(b, copied, end - copied);
    }

    /** Whether eight bytes have no white space or control character, no backslash, and nothing that may begin U+2028 or U+2029. */
    private static boolean isKeptWhole(long word) {
        long belowPrintable = (word - ONES * '!') & ~word & HIGHS;
        return (belowPrintable | equalBytes(word, '\\') | equalBytes(word, SEPARATOR_LEAD & 0xFF)) == 0;
    }

    /** The high bit of each byte that has this value. */
    private static long equalBytes(long word, int value) {
        long x = word ^ ONES * value;
        return ~((x & ~HIGHS) + ~HIGHS | x) & HIGHS;
    }

    /** Writes the escape at {@code start} and returns its end. One that stands for no character stays as it is. */
    private static int respell(byte[] b, int start, int end, boolean asFormats, ByteSink out) {
        int unit = escapedUnit(b, start, end);
        if (unit < 0) {
            int from = b[start + 1] == '/' ? start + 1 : start;
            out.put(b, from, start + 2 - from);
            return start + 2;
        }
        int low = Character.isHighSurrogate((char) unit) ? escapedUnit(b, start + UNIT_LENGTH, end) : -1;
        if (low >= 0 && Character.isLowSurrogate((char) low)) {
            putUtf8(Character.toCodePoint((char) unit, (char) low), out);
            return start + 2 * UNIT_LENGTH;
        }
        int place = SHORT_ESCAPED.indexOf(unit);
        if (place >= 0) {
            out.put('\\');
            out.put(SHORT_ESCAPES.charAt(place));
        } else if (Character.isSurrogate((char) unit)) {
            out.put(b, start, UNIT_LENGTH);
        } else if (unit < ' ' || asFormats && (unit == 0x2028 || unit == 0x2029)) {
            out.put("\\u" + (asFormats ? HexFormat.of().withUpperCase() : HexFormat.of()).toHexDigits((char) unit));
        } else {
            putUtf8(unit, out);
        }
        return start + UNIT_LENGTH;
    }

    /** The char that an escape with four hexadecimal digits at {@code start} stands for, or -1. */
    private static int escapedUnit(byte[] b, int start, int end) {
        boolean isThere = start + UNIT_LENGTH <= end && b[start] == '\\' && b[start + 1] == 'u';
        for (int i = start + 2; isThere && i < start + UNIT_LENGTH; i++) {
            isThere = HexFormat.isHexDigit(b[i]);
        }
        return isThere ? hex(b, start + 2) : -1;
    }
}
