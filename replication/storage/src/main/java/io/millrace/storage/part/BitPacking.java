package io.millrace.storage.part;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Unsigned values of 0 to 64 bits each, packed from the lowest bit up into little-endian bytes. */
final class BitPacking {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private BitPacking() {}

    static int sizeBytes(int count, int bits) {
        return (int) (((long) count * bits + 7) >>> 3);
    }

    static int bitsFor(long unsignedRange) {
        return 64 - Long.numberOfLeadingZeros(unsignedRange);
    }

    /** Packs {@code values[i] - base}. */
    static void pack(long[] values, int from, int count, long base, int bits, ByteWriter out) {
        if (bits == 0) {
            return;
        }
        int size = sizeBytes(count, bits);
        int at = out.reserve(size);
        int end = at + size;
        byte[] bytes = out.bytes();
        long word = 0;
        int filled = 0;
        for (int i = 0; i < count; i++) {
            long value = values[from + i] - base;
            word |= value << filled;
            filled += bits;
            if (filled >= 64) {
                LONG.set(bytes, at, word);
                at += 8;
                filled -= 64;
                // A shift by 64 would be a shift by 0.
                word = filled == 0 ? 0 : value >>> (bits - filled);
            }
        }
        while (at < end) {
            bytes[at++] = (byte) word;
            word >>>= 8;
        }
    }

    /** Packed bytes as {@link #unpack} takes them: in {@code spare}, if that is long enough. */
    static long[] words(byte[] bytes, int at, int sizeBytes, long[] spare) {
        int whole = sizeBytes / Long.BYTES;
        // Two words are loaded for any value. What follows the last value is never used.
        long[] words = spare.length < whole + 2 ? new long[whole + 2] : spare;
        ByteBuffer.wrap(bytes, at, sizeBytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(words, 0, whole);
        long last = 0;
        for (int i = sizeBytes - 1; i >= whole * Long.BYTES; i--) {
            last = last << 8 | (bytes[at + i] & 0xFF);
        }
        words[whole] = last;
        return words;
    }

    /** Unpacks into {@code values[0, count)} and adds {@code base}. */
    static void unpack(long[] words, int count, int bits, long base, long[] values) {
        long mask = bits == 0 ? 0 : -1L >>> (64 - bits);
        long bit = 0;
        for (int i = 0; i < count; i++, bit += bits) {
            values[i] = (window(words, bit) & mask) + base;
        }
    }

    /** The same for the lowest 32 bits of each value. */
    static void unpack(long[] words, int count, int bits, int base, int[] values) {
        if (bits == 0) {
            Arrays.fill(values, 0, count, base);
            return;
        }
        int done = bits <= 8 ? unpackEights(words, count, bits, base, values)
                : bits <= 16 ? unpackFours(words, count, bits, base, values) : 0;
        unpackOnes(words, done, count, bits, base, values);
    }

    /** Returns how many values it has unpacked. */
    private static int unpackEights(long[] words, int count, int bits, int base, int[] values) {
        int mask = (1 << bits) - 1;
        int end = count & -8;
        for (int i = 0; i < end; i += 8) {
            long window = window(words, (long) i * bits);
            values[i] = ((int) window & mask) + base;
            values[i + 1] = ((int) (window >>>= bits) & mask) + base;
            values[i + 2] = ((int) (window >>>= bits) & mask) + base;
            values[i + 3] = ((int) (window >>>= bits) & mask) + base;
            values[i + 4] = ((int) (window >>>= bits) & mask) + base;
            values[i + 5] = ((int) (window >>>= bits) & mask) + base;
            values[i + 6] = ((int) (window >>>= bits) & mask) + base;
            values[i + 7] = ((int) (window >>> bits) & mask) + base;
        }
        return end;
    }

    private static int unpackFours(long[] words, int count, int bits, int base, int[] values) {
        int mask = (1 << bits) - 1;
        int end = count & -4;
        for (int i = 0; i < end; i += 4) {
            long window = window(words, (long) i * bits);
            values[i] = ((int) window & mask) + base;
            values[i + 1] = ((int) (window >>>= bits) & mask) + base;
            values[i + 2] = ((int) (window >>>= bits) & mask) + base;
            values[i + 3] = ((int) (window >>> bits) & mask) + base;
        }
        return end;
    }

    private static void unpackOnes(long[] words, int from, int end, int bits, int base, int[] values) {
        int mask = (int) (-1L >>> (64 - bits));
        for (int i = from; i < end; i++) {
            values[i] = ((int) window(words, (long) i * bits) & mask) + base;
        }
    }

    /** The 64 bits from this one on. Shifts count modulo 64, so that of the second word is made in two steps. */
    private static long window(long[] words, long bit) {
        int word = (int) (bit >>> 6);
        return words[word] >>> bit | words[word + 1] << 1 << ~bit;
    }

    /** Whether {@link #unpack} without a base would give the value. It compares all values of a load at once. */
    static boolean contains(byte[] bytes, int at, int count, int bits, long value) {
        if (bits == 0 || bitsFor(value) > bits) {
            return value == 0 && count > 0;
        }
        int perLoad = bits == 64 ? 1 : 56 / bits;
        long ones = 0;
        for (int i = 0; i < perLoad; i++) {
            ones |= 1L << i * bits;
        }
        long highBits = ones << (bits - 1);
        long repeated = ones * value;
        // A load at the last few would read past the array.
        long loadable = Math.min(count, 8L * Math.max(0, bytes.length - at - Long.BYTES) / bits);
        int loadCount = perLoad == 0 ? 0 : (int) (loadable / perLoad);
        long bit = 0;
        for (int load = 0; load < loadCount; load++, bit += (long) perLoad * bits) {
            long differences = (long) LONG.get(bytes, at + (int) (bit >>> 3)) >>> (bit & 7) ^ repeated;
            if (((differences - ones) & ~differences & highBits) != 0) {
                return true;
            }
        }
        for (int i = loadCount * perLoad; i < count; i++) {
            if ((slowValue(bytes, at, (long) i * bits, bits) & -1L >>> (64 - bits)) == value) {
                return true;
            }
        }
        return false;
    }

    private static long slowValue(byte[] bytes, int at, long bit, int bits) {
        int position = at + (int) (bit >>> 3);
        int shift = (int) (bit & 7);
        long value = (bytes[position++] & 0xFFL) >>> shift;
        int have = 8 - shift;
        while (have < bits) {
            value |= (bytes[position++] & 0xFFL) << have;
            have += 8;
        }
        return value;
    }
}
