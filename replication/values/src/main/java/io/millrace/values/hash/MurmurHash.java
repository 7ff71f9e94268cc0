package io.millrace.values.hash;

import static io.millrace.values.hash.Hashing.half;
import static io.millrace.values.hash.Hashing.word;

/** Austin Appleby's MurmurHash 2 and 3, with seed 0 unless one is given. */
public final class MurmurHash {
    private MurmurHash() {}

    /** The bytes of an unfinished word. */
    private static long rest(byte[] b, int from, int end) {
        long word = 0;
        for (int i = end - 1; i >= from; i--) {
            word = word << 8 | b[i] & 0xFF;
        }
        return word;
    }

    public static int second32(byte[] b, int from, int length, int seed) {
        int m = 0x5bd1e995;
        int h = seed ^ length;
        int at = from;
        int end = from + length;
        for (; at + 4 <= end; at += 4) {
            int k = (int) half(b, at) * m;
            h = h * m ^ (k ^ k >>> 24) * m;
        }
        if (at < end) {
            h = (h ^ (int) rest(b, at, end)) * m;
        }
        h = (h ^ h >>> 13) * m;
        return h ^ h >>> 15;
    }

    public static long second64(byte[] b, int from, int length) {
        long m = 0xc6a4a7935bd1e995L;
        long h = length * m;
        int at = from;
        int end = from + length;
        for (; at + 8 <= end; at += 8) {
            long k = word(b, at) * m;
            h = (h ^ (k ^ k >>> 47) * m) * m;
        }
        if (at < end) {
            h = (h ^ rest(b, at, end)) * m;
        }
        h = (h ^ h >>> 47) * m;
        return h ^ h >>> 47;
    }

    public static int third32(byte[] b, int from, int length) {
        int h = 0;
        int at = from;
        int end = from + length;
        for (; at + 4 <= end; at += 4) {
            h = Integer.rotateLeft(h ^ scramble((int) half(b, at)), 13) * 5 + 0xe6546b64;
        }
        if (at < end) {
            h ^= scramble((int) rest(b, at, end));
        }
        h ^= length;
        h = (h ^ h >>> 16) * 0x85ebca6b;
        h = (h ^ h >>> 13) * 0xc2b2ae35;
        return h ^ h >>> 16;
    }

    private static int scramble(int k) {
        return Integer.rotateLeft(k * 0xcc9e2d51, 15) * 0x1b873593;
    }

    /** The two halves. */
    public static long[] third128(byte[] b, int from, int length) {
        long first = 0;
        long second = 0;
        int at = from;
        int end = from + length;
        for (; at + 16 <= end; at += 16) {
            first ^= scrambleFirst(word(b, at));
            first = (Long.rotateLeft(first, 27) + second) * 5 + 0x52dce729;
            second ^= scrambleSecond(word(b, at + 8));
            second = (Long.rotateLeft(second, 31) + first) * 5 + 0x38495ab5;
        }
        if (at + 8 < end) {
            second ^= scrambleSecond(rest(b, at + 8, end));
        }
        if (at < end) {
            first ^= scrambleFirst(rest(b, at, Math.min(end, at + 8)));
        }
        first ^= length;
        second ^= length;
        first += second;
        second += first;
        first = IntHash.mix64(first);
        second = IntHash.mix64(second);
        first += second;
        return new long[] {first, second + first};
    }

    private static long scrambleFirst(long k) {
        return Long.rotateLeft(k * 0x87c37b91114253d5L, 31) * 0x4cf5ad432745937fL;
    }

    private static long scrambleSecond(long k) {
        return Long.rotateLeft(k * 0x4cf5ad432745937fL, 33) * 0x87c37b91114253d5L;
    }
}
