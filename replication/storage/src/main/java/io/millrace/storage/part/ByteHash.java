package io.millrace.storage.part;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashing of byte ranges, sixteen bytes a step: each step multiplies two words to 128 bits and folds them (the construction of
 * wyhash). Part of the durable format by way of the content checksum: it must never change without a new format version.
 */
final class ByteHash {
    static final long K0 = 0x9E3779B97F4A7C15L;
    static final long K1 = 0xC2B2AE3D27D4EB4FL;
    static final long K2 = 0x165667B19E3779F9L;
    static final long K3 = 0xD6E8FEB86659FD93L;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private ByteHash() {}

    static long mum(long a, long b) {
        return a * b ^ Math.unsignedMultiplyHigh(a, b);
    }

    /** The lane of {@code seed}: two seeds give two independent hashes. */
    static long hash(byte[] bytes, int from, int length, long seed) {
        long h = seed ^ length * K2;
        int at = from;
        int left = length;
        while (left > 16) {
            h = mum((long) LONG.get(bytes, at) ^ K1, (long) LONG.get(bytes, at + 8) ^ h);
            at += 16;
            left -= 16;
        }
        return mum(lowOfTail(bytes, at, left) ^ K1 ^ seed, highOfTail(bytes, at, left) ^ h ^ K3);
    }

    /** Writes the lanes of the seeds {@link #K2} and {@link #K3} into {@code lanes}. One pass over the bytes costs little more than for one. */
    static void hashTwice(byte[] bytes, int from, int length, long[] lanes) {
        long first = K2 ^ length * K2;
        long second = K3 ^ length * K2;
        int at = from;
        int left = length;
        while (left > 16) {
            long low = (long) LONG.get(bytes, at) ^ K1;
            long high = (long) LONG.get(bytes, at + 8);
            first = mum(low, high ^ first);
            second = mum(low, high ^ second);
            at += 16;
            left -= 16;
        }
        long low = lowOfTail(bytes, at, left) ^ K1;
        long high = highOfTail(bytes, at, left) ^ K3;
        lanes[0] = mum(low ^ K2, high ^ first);
        lanes[1] = mum(low ^ K3, high ^ second);
    }

    /** The tail is the last 0 to 16 bytes. Its two words overlap if it is shorter than both together. */
    private static long lowOfTail(byte[] bytes, int at, int length) {
        if (length >= 8) {
            return (long) LONG.get(bytes, at);
        }
        if (length >= 4) {
            return (int) INT.get(bytes, at) & 0xFFFFFFFFL;
        }
        return length == 0 ? 0
                : bytes[at] & 0xFFL | (bytes[at + (length >>> 1)] & 0xFFL) << 8
                        | (bytes[at + length - 1] & 0xFFL) << 16;
    }

    private static long highOfTail(byte[] bytes, int at, int length) {
        if (length >= 8) {
            return (long) LONG.get(bytes, at + length - 8);
        }
        return length >= 4 ? (int) INT.get(bytes, at + length - 4) & 0xFFFFFFFFL : 0;
    }

    static long hash64(byte[] bytes, int from, int length) {
        return hash(bytes, from, length, K0);
    }

    static long loadLong(byte[] bytes, int at) {
        return (long) LONG.get(bytes, at);
    }
}
