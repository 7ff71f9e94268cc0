package io.millrace.storage.part;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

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

    /** Whether one of the packed values is this one, without a base. It compares all values of a load at once. */
    static boolean contains(byte[] bytes, int at, int count, int bits, long value) {
        if (bits == 0 || bitsFor(value) > bits) {
            return value == 0 && count > 0;
        }
        int perLoad = bits == 64 ? 1 : 56 / bits;
        long ones = ones(perLoad, bits);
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

    /** One of the packed values, without a base. */
    static long valueAt(byte[] bytes, int at, int place, int bits) {
        if (bits == 0) {
            return 0;
        }
        long bit = (long) place * bits;
        int position = at + (int) (bit >>> 3);
        long value = (bit & 7) + bits <= Long.SIZE && position <= bytes.length - Long.BYTES
                ? (long) LONG.get(bytes, position) >>> (bit & 7)
                : slowValue(bytes, at, bit, bits);
        return value & -1L >>> (Long.SIZE - bits);
    }

    /** The sum of some neighbouring values, without a base. It may wrap around. */
    static long sum(byte[] bytes, int at, int fromPlace, int endPlaceExclusive, int bits) {
        if (bits == 0) {
            return 0;
        }
        long sum = 0;
        int place = fromPlace;
        // A load at the last few would read past the array, and one of more bits may need nine bytes.
        int loadable = bits > 56 ? 0 : (int) Math.min(endPlaceExclusive, 8L * (bytes.length - at - Long.BYTES) / bits);
        if (bits < Byte.SIZE && loadable - place >= Long.SIZE) {
            // A load has more values than each has bits, so it is quicker to count the set bits of each weight.
            int perLoad = 56 / bits;
            long ones = ones(perLoad, bits);
            for (; place + perLoad <= loadable; place += perLoad) {
                long bit = (long) place * bits;
                long values = (long) LONG.get(bytes, at + (int) (bit >>> 3)) >>> (bit & 7);
                for (int weight = 0; weight < bits; weight++) {
                    sum += (long) Long.bitCount(values & ones << weight) << weight;
                }
            }
        }
        long mask = -1L >>> (Long.SIZE - bits);
        for (long bit = (long) place * bits; place < loadable; place++, bit += bits) {
            sum += (long) LONG.get(bytes, at + (int) (bit >>> 3)) >>> (bit & 7) & mask;
        }
        for (; place < endPlaceExclusive; place++) {
            sum += valueAt(bytes, at, place, bits);
        }
        return sum;
    }

    /** So many packed values that are 1. */
    private static long ones(int count, int bits) {
        long ones = 0;
        for (int i = 0; i < count; i++) {
            ones |= 1L << i * bits;
        }
        return ones;
    }

    /** The bits above the value are undefined. */
    static long slowValue(byte[] bytes, int at, long bit, int bits) {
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
