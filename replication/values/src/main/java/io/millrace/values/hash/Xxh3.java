package io.millrace.values.hash;

import java.util.Arrays;
import java.util.HexFormat;

/** Yann Collet's XXH3 of 64 bits, with seed 0 and the default secret. */
public final class Xxh3 {
    private static final byte[] SECRET = HexFormat.of()
            .parseHex("b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                    + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                    + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                    + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                    + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                    + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");
    private static final long P1 = 0x9E3779B1L;
    private static final long Q1 = 0x9E3779B185EBCA87L;
    private static final long Q2 = 0xC2B2AE3D27D4EB4FL;
    private static final long Q3 = 0x165667B19E3779F9L;
    private static final long MIXER = 0x9FB21C651E98DF25L;
    private static final int STRIPE_BYTES = 64;
    private static final int STRIPES_PER_BLOCK = 16;

    private Xxh3() {}

    public static long hash(byte[] b, int from, int length) {
        if (length <= 16) {
            return ofShort(b, from, length);
        }
        long h = length * Q1;
        if (length <= 128) {
            for (int i = 0; i <= (length - 1) / 32; i++) {
                h += mix(b, from + 16 * i, 32 * i) + mix(b, from + length - 16 * (i + 1), 32 * i + 16);
            }
        } else if (length <= 240) {
            for (int i = 0; i < 8; i++) {
                h += mix(b, from + 16 * i, 16 * i);
            }
            h = avalanche(h) + mix(b, from + length - 16, 119);
            for (int i = 8; i < length / 16; i++) {
                h += mix(b, from + 16 * i, 16 * (i - 8) + 3);
            }
        } else {
            h += ofStripes(b, from, length);
        }
        return avalanche(h);
    }

    private static long ofShort(byte[] b, int from, int length) {
        int end = from + length;
        if (length > 8) {
            long low = Hashing.word(b, from) ^ key(24) ^ key(32);
            long high = Hashing.word(b, end - 8) ^ key(40) ^ key(48);
            return avalanche(length + Long.reverseBytes(low) + high + fold(low, high));
        }
        if (length >= 4) {
            long h = (Hashing.half(b, end - 4) + (Hashing.half(b, from) << 32)) ^ key(8) ^ key(16);
            h = (h ^ Long.rotateLeft(h, 49) ^ Long.rotateLeft(h, 24)) * MIXER;
            h = (h ^ ((h >>> 35) + length)) * MIXER;
            return h ^ h >>> 28;
        }
        long h = key(56) ^ key(64);
        if (length > 0) {
            int bytes = (b[from] & 0xFF) << 16 | b[from + length / 2] << 24 | b[end - 1] & 0xFF | length << 8;
            h = (bytes ^ key(0) ^ key(4)) & 0xFFFFFFFFL;
        }
        h = (h ^ h >>> 33) * Q2;
        h = (h ^ h >>> 29) * Q3;
        return h ^ h >>> 32;
    }

    private static long ofStripes(byte[] b, int from, int length) {
        long[] lanes = {0xC2B2AE3DL, Q1, Q2, Q3, 0x85EBCA77C2B2AE63L, 0x85EBCA77L, 0x27D4EB2F165667C5L, P1};
        for (int stripe = 0; stripe < (length - 1) / STRIPE_BYTES; stripe++) {
            addStripe(lanes, b, from + stripe * STRIPE_BYTES, stripe % STRIPES_PER_BLOCK * 8);
            if ((stripe + 1) % STRIPES_PER_BLOCK == 0) {
                Arrays.setAll(lanes, i -> (lanes[i] ^ lanes[i] >>> 47 ^ key(128 + 8 * i)) * P1);
            }
        }
        addStripe(lanes, b, from + length - STRIPE_BYTES, 121);
        long sum = 0;
        for (int i = 0; i < lanes.length; i += 2) {
            sum += fold(lanes[i] ^ key(11 + 8 * i), lanes[i + 1] ^ key(19 + 8 * i));
        }
        return sum;
    }

    private static void addStripe(long[] lanes, byte[] b, int at, int keyAt) {
        for (int i = 0; i < lanes.length; i++) {
            long word = Hashing.word(b, at + 8 * i);
            long keyed = word ^ key(keyAt + 8 * i);
            lanes[i ^ 1] += word;
            lanes[i] += (keyed & 0xFFFFFFFFL) * (keyed >>> 32);
        }
    }

    private static long key(int at) {
        return Hashing.word(SECRET, at);
    }

    private static long mix(byte[] b, int at, int keyAt) {
        return fold(Hashing.word(b, at) ^ key(keyAt), Hashing.word(b, at + 8) ^ key(keyAt + 8));
    }

    private static long fold(long x, long y) {
        return x * y ^ Math.unsignedMultiplyHigh(x, y);
    }

    private static long avalanche(long value) {
        long h = (value ^ value >>> 37) * 0x165667919E3779F9L;
        return h ^ h >>> 32;
    }
}
