package io.millrace.values.hash;

import static io.millrace.values.hash.Hashing.half;
import static io.millrace.values.hash.Hashing.word;

/**
 * CityHash of release 1.0.2, which ClickHouse uses; later releases give other values. After Geoff Pike and Jyrki Alakuijala's
 * description of the algorithm.
 */
public final class CityHash {
    private static final long K0 = 0xc3a5c85c97cb3127L;
    private static final long K1 = 0xb492b66fbe98f273L;
    private static final long K2 = 0x9ae16a3b2f90404fL;
    private static final long K3 = 0xc949d7c7509e6557L;
    private static final long MULTIPLIER = 0x9ddfea08eb382d69L;

    private CityHash() {}

    private static long mix(long v) {
        return v ^ v >>> 47;
    }

    /** Two hashes into one. */
    public static long combine(long low, long high) {
        long a = (low ^ high) * MULTIPLIER;
        a ^= a >>> 47;
        long b = (high ^ a) * MULTIPLIER;
        b ^= b >>> 47;
        return b * MULTIPLIER;
    }

    public static long hash(byte[] b, int from, int length) {
        if (length <= 16) {
            return upTo16(b, from, length);
        }
        if (length <= 32) {
            return upTo32(b, from, length);
        }
        return length <= 64 ? upTo64(b, from, length) : beyond64(b, from, length);
    }

    private static long upTo16(byte[] b, int from, int length) {
        if (length > 8) {
            long first = word(b, from);
            long last = word(b, from + length - 8);
            return combine(first, Long.rotateRight(last + length, length)) ^ last;
        }
        if (length >= 4) {
            return combine(length + (half(b, from) << 3), half(b, from + length - 4));
        }
        if (length > 0) {
            int y = (b[from] & 0xFF) + ((b[from + (length >> 1)] & 0xFF) << 8);
            int z = length + ((b[from + length - 1] & 0xFF) << 2);
            return mix(y * K2 ^ z * K3) * K2;
        }
        return K2;
    }

    private static long upTo32(byte[] b, int from, int length) {
        long first = word(b, from) * K1;
        long second = word(b, from + 8);
        long last = word(b, from + length - 8) * K2;
        long beforeLast = word(b, from + length - 16) * K0;
        return combine(Long.rotateRight(first - second, 43) + Long.rotateRight(last, 30) + beforeLast,
                first + Long.rotateRight(second
                        ^ K3, 20) - last + length);
    }

    private static long upTo64(byte[] b, int from, int length) {
        long z = word(b, from + 24);
        long a = word(b, from) + (length + word(b, from + length - 16)) * K0;
        long x = Long.rotateRight(a + z, 52);
        long c = Long.rotateRight(a, 37);
        a += word(b, from + 8);
        c += Long.rotateRight(a, 7);
        a += word(b, from + 16);
        long headFirst = a + z;
        long headSecond = x + Long.rotateRight(a, 31) + c;
        a = word(b, from + 16) + word(b, from + length - 32);
        z = word(b, from + length - 8);
        x = Long.rotateRight(a + z, 52);
        c = Long.rotateRight(a, 37);
        a += word(b, from + length - 24);
        c += Long.rotateRight(a, 7);
        a += word(b, from + length - 16);
        long tailFirst = a + z;
        long tailSecond = x + Long.rotateRight(a, 31) + c;
        long r = mix((headFirst + tailSecond) * K2 + (tailFirst + headSecond) * K0);
        return mix(r * K0 + headSecond) * K2;
    }

    /** 32 bytes into {@code out}, which also holds the two seeds. */
    static void weak(byte[] b, int at, long seedA, long seedB, long[] out) {
        long w = word(b, at);
        long x = word(b, at + 8);
        long y = word(b, at + 16);
        long z = word(b, at + 24);
        long a = seedA + w;
        long s = Long.rotateRight(seedB + a + z, 21);
        long c = a;
        a += x + y;
        s += Long.rotateRight(a, 44);
        out[0] = a + z;
        out[1] = s + c;
    }

    private static long beyond64(byte[] b, int from, int length) {
        long x = word(b, from);
        long y = word(b, from + length - 16) ^ K1;
        long z = word(b, from + length - 56) ^ K0;
        long[] v = new long[2];
        long[] w = new long[2];
        weak(b, from + length - 64, length, y, v);
        weak(b, from + length - 32, length * K1, K0, w);
        z += mix(v[1]) * K1;
        x = Long.rotateRight(z + x, 39) * K1;
        y = Long.rotateRight(y, 33) * K1;
        int at = from;
        for (int left = length - 1 & ~63; left != 0; left -= 64) {
            x = Long.rotateRight(x + y + v[0] + word(b, at + 16), 37) * K1;
            y = Long.rotateRight(y + v[1] + word(b, at + 48), 42) * K1;
            x ^= w[1];
            y ^= v[0];
            z = Long.rotateRight(z ^ w[0], 33);
            weak(b, at, v[1] * K1, x + w[0], v);
            weak(b, at + 32, z + w[1], y, w);
            long swap = z;
            z = x;
            x = swap;
            at += 64;
        }
        return combine(combine(v[0], w[0]) + mix(y) * K1 + z, combine(v[1], w[1]) + x);
    }

    /** The low and the high half of CityHash128, the checksum of ClickHouse's compressed frames. */
    public static long[] hash128(byte[] s, int from, int length) {
        if (length >= 16) {
            return seeded(s, from + 16, length - 16, word(s, from) ^ K3, word(s, from + 8));
        }
        if (length >= 8) {
            return seeded(s, from, 0, word(s, from) ^ length * K0, word(s, from + length - 8) ^ K1);
        }
        return seeded(s, from, length, K0, K1);
    }

    private static long[] seeded(byte[] s, int from, int length, long seedLow, long seedHigh) {
        if (length < 128) {
            return murmur(s, from, length, seedLow, seedHigh);
        }
        int at = from;
        int left = length;
        long x = seedLow;
        long y = seedHigh;
        long z = length * K1;
        long[] v = new long[2];
        long[] w = new long[2];
        v[0] = Long.rotateRight(y ^ K1, 49) * K1 + word(s, at);
        v[1] = Long.rotateRight(v[0], 42) * K1 + word(s, at + 8);
        w[0] = Long.rotateRight(y + z, 35) * K1 + x;
        w[1] = Long.rotateRight(x + word(s, at + 88), 53) * K1;
        do {
            for (int half = 0; half < 2; half++) {
                x = Long.rotateRight(x + y + v[0] + word(s, at + 16), 37) * K1;
                y = Long.rotateRight(y + v[1] + word(s, at + 48), 42) * K1;
                x ^= w[1];
                y ^= v[0];
                z = Long.rotateRight(z ^ w[0], 33);
                weak(s, at, v[1] * K1, x + w[0], v);
                weak(s, at + 32, z + w[1], y, w);
                long swap = z;
                z = x;
                x = swap;
                at += 64;
            }
            left -= 128;
        } while (left >= 128);
        y += Long.rotateRight(w[0], 37) * K0 + z;
        x += Long.rotateRight(v[0] + z, 49) * K0;
        // The rest in chunks of 32 from the end; the first bytes of the last chunk were hashed before.
        for (int done = 0; done < left;) {
            done += 32;
            int chunk = at + left - done;
            y = Long.rotateRight(y - x, 42) * K0 + v[1];
            w[0] += word(s, chunk + 16);
            x = Long.rotateRight(x, 49) * K0 + w[0];
            w[0] += v[0];
            weak(s, chunk, v[0], v[1], v);
        }
        x = combine(x, v[0]);
        y = combine(y, w[0]);
        return new long[] {combine(x + v[1], w[1]) + y, combine(x + w[1], y + v[1])};
    }

    private static long[] murmur(byte[] s, int from, int length, long seedLow, long seedHigh) {
        long a = seedLow;
        long b = seedHigh;
        long c;
        long d;
        if (length <= 16) {
            a = mix(a * K1) * K1;
            c = b * K1 + upTo16(s, from, length);
            d = mix(a + (length >= 8 ? word(s, from) : c));
        } else {
            c = combine(word(s, from + length - 8) + K1, a);
            d = combine(b + length, c + word(s, from + length - 16));
            a += d;
            int at = from;
            for (int left = length - 16; left > 0; left -= 16) {
                a = (a ^ mix(word(s, at) * K1) * K1) * K1;
                b ^= a;
                c = (c ^ mix(word(s, at + 8) * K1) * K1) * K1;
                d ^= c;
                at += 16;
            }
        }
        a = combine(a, c);
        b = combine(d, b);
        return new long[] {a ^ b, combine(b, a)};
    }
}
