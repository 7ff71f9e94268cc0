package io.millrace.values.text;

import io.millrace.values.column.ShortBytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Strings in the notations of the text formats. */
public final class TextEscapes {
    private static final String HEX = "0123456789ABCDEF";
    private static final byte[] REPLACEMENT = "\uFFFD".getBytes(StandardCharsets.UTF_8);

    private static final long ONES = 0x0101_0101_0101_0101L;

    private TextEscapes() {}

    /** Backslash escapes, as in tab-separated files and SQL literals; without quotes. */
    public static void escaped(byte[] b, int from, int length, ByteSink out) {
        int end = from + length;
        int copied = from;
        for (int i = from; i < end; i++) {
            int to = escape(b[i]);
            if (to != 0) {
                out.put(b, copied, i - copied);
                out.put('\\');
                out.put(to);
                copied = i + 1;
            }
        }
        out.put(b, copied, end - copied);
    }

    private static int escape(byte c) {
        return switch (c) {
            case '\b' -> 'b';
            case '\f' -> 'f';
            case '\n' -> 'n';
            case '\r' -> 'r';
            case '\t' -> 't';
            case 0 -> '0';
            case '\'' -> '\'';
            case '\\' -> '\\';
            default -> 0;
        };
    }

    public static void quoted(byte[] b, int from, int length, ByteSink out) {
        out.put('\'');
        escaped(b, from, length, out);
        out.put('\'');
    }

    /** In double quotes, those inside doubled. */
    public static void csv(byte[] b, int from, int length, ByteSink out) {
        out.put('"');
        int end = from + length;
        int copied = from;
        for (int i = from; i < end; i++) {
            if (b[i] == '"') {
                out.put(b, copied, i + 1 - copied);
                copied = i;
            }
        }
        out.put(b, copied, end - copied);
        out.put('"');
    }

    /** {@code validUtf8}: each stretch of malformed bytes becomes one U+FFFD. */
    public static void json(byte[] b, int from, int length, boolean escapeSlash, boolean validUtf8, ByteSink out) {
        out.put('"');
        int end = from + length;
        int copied = from;
        for (int i = afterPlainJson(b, from, end); i < end; i = afterPlainJson(b, i + 1, end)) {
            byte c = b[i];
            if (c == '/' && !escapeSlash) {
                continue;
            }
            if (c < 0) {
                int size = validUtf8 ? Utf8.sequence(b, i, end) : 1;
                boolean separator = c == (byte) 0xE2 && i + 2 < end && b[i + 1] == (byte) 0x80
                        && (b[i + 2] == (byte) 0xA8 || b[i + 2] == (byte) 0xA9);
                if (size > 0 && !separator) {
                    i += size - 1;
                    continue;
                }
                out.put(b, copied, i - copied);
                if (separator) {
                    out.put(b[i + 2] == (byte) 0xA8 ? "\\u2028" : "\\u2029");
                    i += 2;
                } else {
                    out.put(REPLACEMENT);
                    i = Utf8.endOfMalformed(b, i, end) - 1;
                }
                copied = i + 1;
                continue;
            }
            out.put(b, copied, i - copied);
            copied = i + 1;
            jsonEscape(c, out);
        }
        out.put(b, copied, end - copied);
        out.put('"');
    }

    /** Where the first quote, slash, backslash, control character or byte outside ASCII is; {@code end} or more if there is none. */
    private static int afterPlainJson(byte[] b, int from, int end) {
        for (int at = from; at < end; at += Long.BYTES) {
            long word = ShortBytes.wordAt(b, at, end);
            // A subtraction sets the high bit of a byte that is too small, and changes only the bytes after it.
            long marks = (word | word - ' ' * ONES | (word ^ '"' * ONES) - ONES | (word ^ '/' * ONES) - ONES
                    | (word ^ '\\' * ONES) - ONES) & ONES << 7;
            if (marks != 0) {
                return at + (Long.numberOfTrailingZeros(marks) >>> 3);
            }
        }
        return end;
    }

    private static void jsonEscape(byte c, ByteSink out) {
        out.put('\\');
        switch (c) {
            case '\b' -> out.put('b');
            case '\f' -> out.put('f');
            case '\n' -> out.put('n');
            case '\r' -> out.put('r');
            case '\t' -> out.put('t');
            case '"', '\\', '/' -> out.put(c);
            default -> {
                out.put("u00");
                out.put(HEX.charAt(c >> 4));
                out.put(HEX.charAt(c & 15));
            }
        }
    }

    public static void xml(byte[] b, int from, int length, ByteSink out) {
        int end = from + length;
        for (int i = from; i < end; i++) {
            byte c = b[i];
            if (c == '<') {
                out.put("&lt;");
            } else if (c == '&') {
                out.put("&amp;");
            } else if (c >= 0) {
                out.put(c);
            } else {
                int size = Utf8.sequence(b, i, end);
                if (size > 0) {
                    out.put(b, i, size);
                    i += size - 1;
                } else {
                    out.put(REPLACEMENT);
                    i = Utf8.endOfMalformed(b, i, end) - 1;
                }
            }
        }
    }

    /** A string as a single-quoted ClickHouse literal. */
    public static String quote(String value) {
        return quote(value, '\'');
    }

    /** Between two {@code quote} characters: a literal, or a name in backquotes. */
    public static String quote(String value, char quote) {
        return quote + escaped(value, quote) + quote;
    }

    /** What stands between the quotes. A lone low surrogate stands for a byte that is not UTF-8, and is written as that byte. */
    static String escaped(String value, char quote) {
        StringBuilder out = new StringBuilder(value.length());
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            int escape = c == quote ? c : c == '\'' || c >= 0x80 ? 0 : escape((byte) c);
            if (escape != 0) {
                out.append('\\').append((char) escape);
            } else if (Character.isLowSurrogate(c) && (i == 0 || !Character.isHighSurrogate(value.charAt(i - 1)))) {
                out.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }
}
