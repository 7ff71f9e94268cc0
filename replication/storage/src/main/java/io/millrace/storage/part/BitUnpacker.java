package io.millrace.storage.part;

import io.millrace.values.column.ArrayBytes;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Undoes {@link BitPacking#pack}, a word of the result at a time. One loop fetches the bits of each word's values. Further loops move them
 * apart and add the base; those have one array and one index, so the JIT vectorizes them. The words are then copied into the result as they
 * are, which needs a little-endian processor. Owned by one thread.
 */
final class BitUnpacker {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** They fit the processor's first cache. A multiple of 8, so that their packed values end with a byte. */
    private static final int MOST_WORDS = 1024;

    private long[] words = new long[0];

    /**
     * Unpacks {@code count} values and adds {@code base}, wrapping around.
     *
     * @param bits at most those of {@code width} bytes
     * @param out  over an array of numbers of that width
     */
    void unpack(byte[] bytes, int at, int count, int bits, long base, int width, MemorySegment out) {
        int laneBits = Byte.SIZE * width;
        int step = bits * (Long.BYTES / width);
        long sizeBytes = (long) count * width;
        int from = at;
        for (long done = 0; done < sizeBytes; done += MOST_WORDS * Long.BYTES, from += MOST_WORDS / Byte.SIZE * step) {
            int length = (int) Math.min(MOST_WORDS * Long.BYTES, sizeBytes - done);
            int wordCount = Math.ceilDiv(length, Long.BYTES);
            if (words.length < wordCount) {
                words = new long[wordCount];
            }
            fetch(bytes, from, wordCount, step);
            for (int group = Long.SIZE, half = step / 2; group > laneBits; group /= 2, half /= 2) {
                long lower = repeated(lowest(half), group);
                moveApart(words, wordCount, lower, lower << half, group / 2 - half);
            }
            if (base != 0) {
                add(words, wordCount, repeated(base & lowest(laneBits), laneBits),
                        repeated(1L << (laneBits - 1), laneBits));
            }
            ArrayBytes.copy(MemorySegment.ofArray(words), 0, out, done, length);
        }
    }

    private static long lowest(int bits) {
        return bits == 0 ? 0 : -1L >>> (Long.SIZE - bits);
    }

    private static long repeated(long value, int everyBits) {
        long all = value;
        for (int shift = everyBits; shift < Long.SIZE; shift *= 2) {
            all |= all << shift;
        }
        return all;
    }

    /** Puts {@code step} bits into each word. */
    private void fetch(byte[] bytes, int from, int wordCount, int step) {
        if (step == 0) { // as the differences of consecutive numbers have
            Arrays.fill(words, 0, wordCount, 0);
            return;
        }
        // For the others, nine bytes would reach past the array.
        int safeCount = Math.clamp(Math.ceilDiv(Byte.SIZE * ((long) bytes.length - from - Long.BYTES), step), 0,
                wordCount);
        int mostShift = Byte.SIZE - Integer.lowestOneBit(step | Byte.SIZE);
        if (step + mostShift <= Long.SIZE) {
            fetchFromEightBytes(bytes, from, safeCount, step, lowest(step), words);
        } else {
            fetchFromNineBytes(bytes, from, safeCount, step, lowest(step), words);
        }
        for (int i = safeCount; i < wordCount; i++) {
            int left = (int) Math.min(step, Byte.SIZE * ((long) bytes.length - from) - (long) i * step);
            words[i] = left == 0 ? 0 : BitPacking.slowValue(bytes, from, (long) i * step, left) & lowest(left);
        }
    }

    private static void fetchFromEightBytes(byte[] bytes, int from, int count, int step, long mask, long[] words) {
        for (int i = 0, bit = 0; i < count; i++, bit += step) {
            words[i] = (long) LONG.get(bytes, from + (bit >>> 3)) >>> (bit & 7) & mask;
        }
    }

    private static void fetchFromNineBytes(byte[] bytes, int from, int count, int step, long mask, long[] words) {
        for (int i = 0, bit = 0; i < count; i++, bit += step) {
            int at = from + (bit >>> 3);
            // Shifts count modulo 64, so that of the ninth byte is made in two steps.
            words[i] = ((long) LONG.get(bytes, at) >>> (bit & 7) | (long) bytes[at + 8] << 1 << ~(bit & 7)) & mask;
        }
    }

    /** Moves the upper half of each group's values to the group's upper half. */
    private static void moveApart(long[] words, int count, long lower, long upper, int shift) {
        for (int i = 0; i < count; i++) {
            words[i] = (words[i] & lower) | (words[i] & upper) << shift;
        }
    }

    /** The highest bit of each value is added apart, so that no carry reaches the next value. */
    private static void add(long[] words, int count, long bases, long highest) {
        long others = ~highest;
        long lowBases = bases & others;
        for (int i = 0; i < count; i++) {
            words[i] = ((words[i] & others) + lowBases) ^ ((words[i] ^ bases) & highest);
        }
    }
}
