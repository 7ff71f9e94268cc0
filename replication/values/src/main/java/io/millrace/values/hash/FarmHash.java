package io.millrace.values.hash;

import static io.millrace.values.hash.Hashing.half;
import static io.millrace.values.hash.Hashing.word;

/**
 * FarmHash's two 64-bit hashes: the fingerprint, which never changes, and the faster hash of a processor with SSE4.1 below 512
 * bytes. They agree up to 32 bytes.
 */
public final class FarmHash {
    private static final long K0 = 0xc3a5c85c97cb3127L;
    private static final long K1 = 0xb492b66fbe98f273L;
    private static final long K2 = 0x9ae16a3b2f90404fL;
    private static final long MULTIPLIER = 0x9ddfea08eb382d69L;
    private static final long SEED = 81;
    private static final long SEED_TIMES_K2 = 0x01529cba0ca458ffL;

    private FarmHash() {}

    private static long mix(long v) {
        return v ^ v >>> 47;
    }

    /** {@link #pair} without its last multiplication. */
    private static long blend(long u, long v, long multiplier) {
        return mix((v ^ mix((u ^ v) * multiplier)) * multiplier);
    }

    private static long pair(long u, long v, long multiplier) {
        return blend(u, v, multiplier) * multiplier;
    }

    /** Two fingerprints into one. */
    public static long combineFingerprints(long low, long high) {
        long b = (high ^ mix((low ^ high) * MULTIPLIER)) * MULTIPLIER;
        b = (b ^ b >>> 44) * MULTIPLIER;
        return (b ^ b >>> 41) * MULTIPLIER;
    }

    public static long fingerprint(byte[] b, int from, int length) {
        return length <= 32 ? upTo32(b, from, length)
                : length <= 64 ? fingerprintUpTo64(b, from, length) : fingerprintBeyond64(b, from, length);
    }

    public static long hash(byte[] b, int from, int length) {
        if (length <= 32) {
            return upTo32(b, from, length);
        }
        if (length <= 64) {
            long multiplier = K2 - 30 + 2L * length;
            long head = part(b, from, K2 - 30, 0, 0);
            return (part(b, from + length - 32, multiplier, 0, 0) * multiplier + head) * multiplier;
        }
        if (length <= 96) {
            long multiplier = K2 - 114 + 2L * length;
            long head = part(b, from, K2 - 114, 0, 0);
            long middle = part(b, from + 32, multiplier, 0, 0);
            long tail = part(b, from + length - 32, multiplier, head, middle);
            return (tail * 9 + (head >>> 17) + (middle >>> 21)) * multiplier;
        }
        return length <= 256 ? fingerprintBeyond64(b, from, length) : beyond256(b, from, length);
    }

    /** 32 bytes. */
    private static long part(byte[] b, int at, long multiplier, long seedU, long seedV) {
        long first = word(b, at) * K1;
        long second = word(b, at + 8);
        long fourth = word(b, at + 24) * multiplier;
        long u = Long.rotateRight(first + second, 43) + Long.rotateRight(fourth, 30) + word(b, at + 16) * K2 + seedU;
        long v = first + Long.rotateRight(second + K2, 18) + fourth + seedV;
        return blend(u, v, multiplier);
    }

    private static long upTo32(byte[] b, int from, int length) {
        long multiplier = K2 + length * 2L;
        if (length > 16) {
            long first = word(b, from) * K1;
            long second = word(b, from + 8);
            long last = word(b, from + length - 8) * multiplier;
            return pair(Long.rotateRight(first + second, 43) + Long.rotateRight(last, 30)
                    + word(b, from + length - 16) * K2, first + Long.rotateRight(second + K2, 18) + last, multiplier);
        }
        if (length >= 8) {
            long first = word(b, from) + K2;
            long last = word(b, from + length - 8);
            return pair(Long.rotateRight(last, 37) * multiplier + first,
                    (Long.rotateRight(first, 25) + last) * multiplier, multiplier);
        }
        if (length >= 4) {
            return pair(length + (half(b, from) << 3), half(b, from + length - 4), multiplier);
        }
        if (length > 0) {
            int y = (b[from] & 0xFF) + ((b[from + (length >> 1)] & 0xFF) << 8);
            int z = length + ((b[from + length - 1] & 0xFF) << 2);
            return mix(y * K2 ^ z * K0) * K2;
        }
        return K2;
    }

    private static long fingerprintUpTo64(byte[] b, int from, int length) {
        long multiplier = K2 + length * 2L;
        long first = word(b, from) * K2;
        long second = word(b, from + 8);
        long last = word(b, from + length - 8) * multiplier;
        long y = Long.rotateRight(first + second, 43) + Long.rotateRight(last, 30) + word(b, from + length - 16) * K2;
        long z = pair(y, first + Long.rotateRight(second + K2, 18) + last, multiplier);
        long third = word(b, from + 16) * multiplier;
        long fourth = word(b, from + 24);
        long g = (y + word(b, from + length - 32)) * multiplier;
        long h = (z + word(b, from + length - 24)) * multiplier;
        return pair(Long.rotateRight(third + fourth, 43) + Long.rotateRight(g, 30) + h,
                third + Long.rotateRight(fourth + first, 18) + g, multiplier);
    }

    private static long fingerprintBeyond64(byte[] b, int from, int length) {
        long y = 0x226bb95b4e64b6d4L; // SEED * K1 + 113
        long z = mix(y * K2 + 113) * K2;
        long x = SEED_TIMES_K2 + word(b, from);
        long[] v = new long[2];
        long[] w = new long[2];
        int end = from + (length - 1) / 64 * 64;
        for (int at = from; at != end; at += 64) {
            x = Long.rotateRight(x + y + v[0] + word(b, at + 8), 37) * K1;
            y = Long.rotateRight(y + v[1] + word(b, at + 48), 42) * K1;
            x ^= w[1];
            y += v[0] + word(b, at + 40);
            z = Long.rotateRight(z + w[0], 33) * K1;
            CityHash.weak(b, at, v[1] * K1, x + w[0], v);
            CityHash.weak(b, at + 32, z + w[1], y + word(b, at + 16), w);
            long swap = z;
            z = x;
            x = swap;
        }
        long multiplier = K1 + ((z & 0xFF) << 1);
        int last = from + length - 64;
        w[0] += length - 1 & 63;
        v[0] += w[0];
        w[0] += v[0];
        x = Long.rotateRight(x + y + v[0] + word(b, last + 8), 37) * multiplier;
        y = Long.rotateRight(y + v[1] + word(b, last + 48), 42) * multiplier;
        x ^= w[1] * 9;
        y += v[0] * 9 + word(b, last + 40);
        z = Long.rotateRight(z + w[0], 33) * multiplier;
        CityHash.weak(b, last, v[1] * multiplier, x + w[0], v);
        CityHash.weak(b, last + 32, z + w[1], y + word(b, last + 16), w);
        return pair(pair(v[0], w[0], multiplier) + mix(y) * K0 + x, pair(v[1], w[1], multiplier) + z, multiplier);
    }

    private static long beyond256(byte[] b, int from, int length) {
        long y = 113;
        long z = mix(y * K2) * K2;
        long u = SEED - z;
        long x = SEED_TIMES_K2;
        long multiplier = K2 + (u & 0x82);
        long[] v = {SEED, 0};
        long[] w = new long[2];
        int end = from + (length - 1) / 64 * 64;
        for (int at = from; at != end; at += 64) {
            long second = word(b, at + 8);
            long third = word(b, at + 16);
            long fourth = word(b, at + 24);
            long fifth = word(b, at + 32);
            long sixth = word(b, at + 40);
            long seventh = word(b, at + 48);
            long eighth = word(b, at + 56);
            x = Long.rotateRight(x + word(b, at) + second, 26) * 9;
            long turned = Long.rotateRight(y + third, 29);
            w[0] = (w[0] + seventh ^ x) * 9;
            z = Long.rotateRight((z + fourth) * multiplier, 32) + w[1] + eighth;
            w[1] += eighth + z;
            y = u + eighth;
            z = z * 9 + word(b, at) + seventh;
            v[0] = Long.rotateRight(v[0] + fifth, 33) + third;
            v[1] = Long.rotateRight(v[1] + sixth + second, 30) + fourth;
            w[0] += fifth;
            w[1] += sixth + seventh;
            x += second;
            y += v[0];
            v[0] += x - y;
            v[1] += w[0];
            w[0] += v[1];
            w[1] += x - y;
            x += w[1];
            w[1] = Long.rotateRight(w[1], 34);
            u = z;
            z = turned;
        }
        int last = from + length - 64;
        u = u * 9 + y;
        v[1] = Long.rotateRight(v[1], 28);
        v[0] = Long.rotateRight(v[0], 20);
        w[0] += length - 1 & 63;
        y += u;
        x = Long.rotateRight(y - x + v[0] + word(b, last + 8), 37) * multiplier;
        y = Long.rotateRight(y ^ v[1] ^ word(b, last + 48), 42) * multiplier;
        x ^= w[1] * 9;
        y += v[0] + word(b, last + 40);
        z = Long.rotateRight(z + w[0], 33) * multiplier;
        CityHash.weak(b, last, v[1] * multiplier, x + w[0], v);
        CityHash.weak(b, last + 32, z + w[1], y + word(b, last + 16), w);
        return turn(pair(v[0] + x, w[0] ^ y, multiplier) + z - u, turn(v[1] + y, w[1] + z, 30) ^ x, 31);
    }

    private static long turn(long x, long y, int distance) {
        return Long.rotateRight((y ^ mix((x ^ y) * K2)) * K2, distance) * K2;
    }
}
