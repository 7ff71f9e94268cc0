package io.millrace.values.column;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Bytes as text and back without loss: UTF-8, with every byte that is none as U+DC00 plus the byte. A String value may hold any bytes, so
 * it becomes a Java string only in this way.
 */
public final class ByteText {
    private static final int ESCAPE = 0xDC00;
    private static final char REPLACEMENT = 0xFFFD;

    private ByteText() {}

    public static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    public static String decode(byte[] bytes, int from, int endExclusive) {
        String text = new String(bytes, from, endExclusive - from, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes, from, endExclusive - from);
        CharBuffer out = CharBuffer.allocate(endExclusive - from);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE + (in.get() & 0xFF)));
        }
        return out.flip().toString();
    }

    public static byte[] encode(String text) {
        int stray = indexOfStrayByte(text, 0);
        if (stray < 0) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length() + 16);
        int from = 0;
        while (stray >= 0) {
            out.writeBytes(text.substring(from, stray).getBytes(StandardCharsets.UTF_8));
            out.write(text.charAt(stray) - ESCAPE);
            from = stray + 1;
            stray = indexOfStrayByte(text, from);
        }
        out.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
        return out.toByteArray();
    }

    /** Whether no char stands for a byte that is not UTF-8. */
    public static boolean isUtf8(String text) {
        return indexOfStrayByte(text, 0) < 0;
    }

    private static int indexOfStrayByte(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ESCAPE + 0x80 && c <= ESCAPE + 0xFF
                    && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
                return i;
            }
        }
        return -1;
    }
}
