package io.millrace.values.hash;

import static io.millrace.values.hash.Hashing.half;
import static io.millrace.values.hash.Hashing.word;

/** Yann Collet's xxHash of 32 and 64 bits, with seed 0. */
public final class XxHash {
    private static final int P1 = 0x9E3779B1;
    private static final int P2 = 0x85EBCA77;
    private static final int P3 = 0xC2B2AE3D;
    private static final int P4 = 0x27D4EB2F;
    private static final int P5 = 0x165667B1;
    private static final long Q1 = 0x9E3779B185EBCA87L;
    private static final long Q2 = 0xC2B2AE3D27D4EB4FL;
    private static final long Q3 = 0x165667B19E3779F9L;
    private static final long Q4 = 0x85EBCA77C2B2AE63L;
    private static final long Q5 = 0x27D4EB2F165667C5L;

    private XxHash() {}

    public static int hash32(byte[] b, int from, int length) {
        int at = from;
        int end = from + length;
        int h = P5;
        if (length >= 16) {
            int[] lanes = {0x24234428, P2, 0, -P1}; // P1 + P2 first
            for (; at + 16 <= end; at += 16) {
                for (int i = 0; i < 4; i++) {
                    lanes[i] = Integer.rotateLeft(lanes[i] + (int) half(b, at + 4 * i) * P2, 13) * P1;
                }
            }
            h = Integer.rotateLeft(lanes[0], 1) + Integer.rotateLeft(lanes[1], 7) + Integer.rotateLeft(lanes[2], 12)
                    + Integer.rotateLeft(lanes[3], 18);
        }
        h += length;
        for (; at + 4 <= end; at += 4) {
            h = Integer.rotateLeft(h + (int) half(b, at) * P3, 17) * P4;
        }
        for (; at < end; at++) {
            h = Integer.rotateLeft(h + (b[at] & 0xFF) * P5, 11) * P1;
        }
        h = (h ^ h >>> 15) * P2;
        h = (h ^ h >>> 13) * P3;
        return h ^ h >>> 16;
    }

    private static long round(long lane, long word) {
        return Long.rotateLeft(lane + word * Q2, 31) * Q1;
    }

    public static long hash64(byte[] b, int from, int length) {
        int at = from;
        int end = from + length;
        long h = Q5;
        if (length >= 32) {
            long[] lanes = {0x60ea27eeadc0b5d6L, Q2, 0, -Q1}; // Q1 + Q2 first
            for (; at + 32 <= end; at += 32) {
                for (int i = 0; i < 4; i++) {
                    lanes[i] = round(lanes[i], word(b, at + 8 * i));
                }
            }
            h = Long.rotateLeft(lanes[0], 1) + Long.rotateLeft(lanes[1], 7) + Long.rotateLeft(lanes[2], 12)
                    + Long.rotateLeft(lanes[3], 18);
            for (long lane : lanes) {
                h = (h ^ round(0, lane)) * Q1 + Q4;
            }
        }
        h += length;
        for (; at + 8 <= end; at += 8) {
            h = Long.rotateLeft(h ^ round(0, word(b, at)), 27) * Q1 + Q4;
        }
        if (at + 4 <= end) {
            h = Long.rotateLeft(h ^ half(b, at) * Q1, 23) * Q2 + Q3;
            at += 4;
        }
        for (; at < end; at++) {
            h = Long.rotateLeft(h ^ (b[at] & 0xFF) * Q5, 11) * Q1;
        }
        h = (h ^ h >>> 33) * Q2;
        h = (h ^ h >>> 29) * Q3;
        return h ^ h >>> 32;
    }
}
