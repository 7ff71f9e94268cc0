package io.millrace.values.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** UTF-8: what is well formed, how wide it looks on a terminal, and the texts in the jar. */
public final class Utf8 {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private Utf8() {}

    public static boolean isWellFormed(byte[] b, int from, int end) {
        int p = afterAscii(b, from, end);
        while (p < end) {
            int size = sequence(b, p, end);
            if (size == 0) {
                return false;
            }
            p = afterAscii(b, p + size, end);
        }
        return true;
    }

    /** Where the first byte outside ASCII is, or {@code end}. */
    public static int afterAscii(byte[] b, int from, int end) {
        int p = from;
        for (; p < end && p <= b.length - Long.BYTES; p += Long.BYTES) {
            long marks = (long) LONG.get(b, p) & HIGH_BITS;
            if (marks != 0) {
                return Math.min(end, p + (Long.numberOfTrailingZeros(marks) >>> 3));
            }
        }
        while (p < end && b[p] >= 0) {
            p++;
        }
        return Math.min(p, end);
    }

    /** The number of characters, where each byte that is not part of a well-formed one counts as one. */
    public static int characterCount(byte[] b, int from, int end) {
        int count = end - from;
        int p = afterAscii(b, from, end);
        while (p < end) {
            int size = Math.max(1, sequence(b, p, end));
            count -= size - 1;
            p = afterAscii(b, p + size, end);
        }
        return count;
    }

    /** The position after so many characters, as {@link #characterCount} counts them, or {@code end}. */
    public static int afterCharacters(byte[] b, int from, int end, long count) {
        int p = from;
        long left = count;
        while (left > 0 && p < end) {
            int next = b[p] >= 0 ? afterAscii(b, p, p + (int) Math.min(left, end - p))
                    : p + Math.max(1, sequence(b, p, end));
            left -= b[p] >= 0 ? next - p : 1;
            p = next;
        }
        return p;
    }

    /** The text of a resource of the jar, named as {@link Class#getResourceAsStream} wants it. */
    public static String resource(Class<?> beside, String name) {
        try (InputStream in = beside.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is missing from the jar");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Length of the well-formed sequence at {@code p}, or 0. */
    public static int sequence(byte[] b, int p, int end) {
        int c = b[p] & 0xFF;
        if (c < 0x80) {
            return 1;
        }
        int size = c >= 0xF0 ? 4 : c >= 0xE0 ? 3 : 2;
        if (c < 0xC2 || c > 0xF4 || p + size > end) {
            return 0;
        }
        for (int i = 1; i < size; i++) {
            if ((b[p + i] & 0xC0) != 0x80) {
                return 0;
            }
        }
        int second = b[p + 1] & 0xFF;
        boolean wrong = c == 0xE0 && second < 0xA0 || c == 0xED && second > 0x9F || c == 0xF0 && second < 0x90
                || c == 0xF4 && second > 0x8F;
        return wrong ? 0 : size;
    }

    /** The end of the stretch of malformed bytes that begins at {@code p}. */
    static int endOfMalformed(byte[] b, int p, int end) {
        int q = p + 1;
        while (q < end && b[q] < 0 && sequence(b, q, end) == 0) {
            q++;
        }
        return q;
    }

    /** Copies the bytes, with one U+FFFD for each stretch of malformed ones. */
    public static void repair(byte[] b, int from, int end, ByteSink out) {
        int copied = from;
        for (int p = from; p < end;) {
            int size = sequence(b, p, end);
            if (size == 0) {
                out.put(b, copied, p - copied);
                out.put("\uFFFD");
                copied = endOfMalformed(b, p, end);
            }
            p = afterAscii(b, size == 0 ? copied : p + size, end);
        }
        out.put(b, copied, end - copied);
    }

    /** Columns a monospaced terminal gives the bytes; malformed ones count one each, control characters none. */
    public static int width(byte[] b, int from, int length) {
        int width = 0;
        int end = from + length;
        for (int i = from; i < end;) {
            int size = Math.max(1, sequence(b, i, end));
            width += size == 1 ? (b[i] >= 0 && b[i] < 0x20 ? 0 : 1) : pointWidth(point(b, i, size));
            i += size;
        }
        return width;
    }

    /** The code point of a well-formed sequence of 2 to 4 bytes. */
    public static int point(byte[] b, int p, int size) {
        int value = b[p] & 0xFF >> size + 1;
        for (int i = 1; i < size; i++) {
            value = value << 6 | b[p + i] & 0x3F;
        }
        return value;
    }

    private static int pointWidth(int point) {
        int kind = Character.getType(point);
        if (kind == Character.NON_SPACING_MARK || kind == Character.ENCLOSING_MARK || kind == Character.FORMAT) {
            return 0;
        }
        boolean wide = point >= 0x1100 && point <= 0x115F || point >= 0x2E80 && point <= 0x303E
                || point >= 0x3041 && point <= 0xA4CF || point >= 0xAC00 && point <= 0xD7A3
                || point >= 0xF900 && point <= 0xFAFF || point >= 0xFE30 && point <= 0xFE6F
                || point >= 0xFF00 && point <= 0xFF60 || point >= 0xFFE0 && point <= 0xFFE6
                || point >= 0x1F300 && point <= 0x1F64F || point >= 0x1F900 && point <= 0x1F9FF
                || point >= 0x20000 && point <= 0x3FFFD;
        return wide ? 2 : 1;
    }
}
