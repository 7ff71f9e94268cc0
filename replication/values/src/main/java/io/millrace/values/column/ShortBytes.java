package io.millrace.values.column;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Copies, compares and hashes strings that are mostly short. Loops and the JDK's methods take longer to begin than such a string takes, and
 * they branch by the length, which the processor seldom guesses.
 */
public final class ShortBytes {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MOST_BYTES = 32;
    private static final long ODD_A = 0x9E3779B97F4A7C15L;
    private static final long ODD_B = 0xFF51AFD7ED558CCDL;
    private static final long ODD_C = 0xC4CEB9FE1A85EC53L;

    private ShortBytes() {}

    /** It may overwrite the next 32 bytes of the target, so nothing that counts may follow there. The arrays differ. */
    public static void copy(byte[] source, int from, byte[] target, int at, int length) {
        if (length > MOST_BYTES || from > source.length - MOST_BYTES || at > target.length - MOST_BYTES) {
            System.arraycopy(source, from, target, at, length);
            return;
        }
        WORDS.set(target, at, (long) WORDS.get(source, from));
        WORDS.set(target, at + 8, (long) WORDS.get(source, from + 8));
        WORDS.set(target, at + 16, (long) WORDS.get(source, from + 16));
        WORDS.set(target, at + 24, (long) WORDS.get(source, from + 24));
    }

    public static boolean equal(byte[] a, int aFrom, byte[] b, int bFrom, int length) {
        if (length < Long.BYTES) {
            return padded(a, aFrom, length) == padded(b, bFrom, length);
        }
        if (length > MOST_BYTES) {
            return Arrays.equals(a, aFrom, aFrom + length, b, bFrom, bFrom + length);
        }
        // The words overlap unless there are 32 bytes.
        int last = length - 8;
        int second = Math.min(8, last);
        int third = Math.min(16, last);
        return (word(a, aFrom) ^ word(b, bFrom) | word(a, aFrom + second) ^ word(b, bFrom + second)
                | word(a, aFrom + third) ^ word(b, bFrom + third) | word(a, aFrom + last) ^ word(b, bFrom + last)) == 0;
    }

    /** For tables in memory: it may differ between releases. */
    public static int hash(byte[] bytes, int from, int length) {
        long h = length * ODD_A;
        if (length < Long.BYTES) {
            return (int) mix(h, padded(bytes, from, length));
        }
        int last = from + length - 8;
        int at = from;
        if (length > MOST_BYTES) {
            for (; at < last - 24; at += 8) {
                h = mix(h, word(bytes, at));
            }
        }
        long front = mix(mix(h, word(bytes, at)), word(bytes, Math.min(at + 8, last)));
        long back = mix(mix(ODD_C, word(bytes, Math.min(at + 16, last))), word(bytes, last));
        return (int) mix(front * ODD_C, back);
    }

    /** The eight bytes at {@code from} as a little-endian long, with zeros from {@code end} on. */
    public static long wordAt(byte[] bytes, int from, int end) {
        if (from > bytes.length - Long.BYTES) {
            return paddedAtEnd(bytes, from, end - from);
        }
        // Two shifts, because Java does not shift by 64.
        int halfBits = 4 * Math.min(end - from, Long.BYTES);
        return word(bytes, from) & ~(-1L << halfBits << halfBits);
    }

    private static long mix(long h, long word) {
        long x = h ^ word;
        return x * ODD_B ^ Math.multiplyHigh(x, ODD_B);
    }

    private static long word(byte[] bytes, int at) {
        return (long) WORDS.get(bytes, at);
    }

    /** Up to seven bytes, and zeros. */
    private static long padded(byte[] bytes, int from, int length) {
        return from <= bytes.length - Long.BYTES ? word(bytes, from) & ~(-1L << 8 * length)
                : paddedAtEnd(bytes, from, length);
    }

    private static long paddedAtEnd(byte[] bytes, int from, int length) {
        long word = 0;
        for (int i = length - 1; i >= 0; i--) {
            word = word << 8 | bytes[from + i] & 0xFF;
        }
        return word;
    }
}
