package io.millrace.storage.sst;

import io.millrace.storage.part.ByteWriter;
import java.util.Arrays;

/**
 * Sorted pairs as RocksDB's tables have them in one block: for each pair three varints, how many bytes its key shares with the key
 * before, how many follow and the value's length, then those bytes; every so many pairs the whole key; at the end where those pairs
 * begin (4 bytes each) and how many they are (4). Owned by one thread; used again after {@link #reset}.
 */
final class SstBlock {
    private final int restartInterval;
    private final ByteWriter bytes = new ByteWriter(1 << 10);
    private byte[] lastKey = new byte[64];
    private int lastKeyLength;
    private int[] restarts = new int[16];
    private int restartCount;
    private int sinceRestart;

    /** @param restartInterval the key of every so many pairs is whole */
    SstBlock(int restartInterval) {
        this.restartInterval = restartInterval;
    }

    void reset() {
        bytes.reset();
        lastKeyLength = 0;
        restartCount = 0;
        sinceRestart = 0;
    }

    boolean isEmpty() {
        return restartCount == 0;
    }

    /** Without the list of restart points at the end. */
    int sizeBytes() {
        return bytes.length();
    }

    int capacityBytes() {
        return bytes.bytes().length;
    }

    /** Keys come in their order. */
    void add(byte[] key, int keyLength, byte[] value, int valueLength) {
        int shared = 0;
        if (restartCount == 0 || sinceRestart == restartInterval) {
            if (restartCount == restarts.length) {
                restarts = Arrays.copyOf(restarts, restartCount * 2);
            }
            restarts[restartCount++] = bytes.length();
            sinceRestart = 0;
        } else {
            int mismatch = Arrays.mismatch(key, 0, keyLength, lastKey, 0, lastKeyLength);
            shared = mismatch < 0 ? keyLength : mismatch;
        }
        sinceRestart++;
        varint(shared, bytes);
        varint(keyLength - shared, bytes);
        varint(valueLength, bytes);
        bytes.raw(key, shared, keyLength - shared);
        bytes.raw(value, 0, valueLength);
        if (lastKey.length < keyLength) {
            lastKey = new byte[keyLength * 2];
        }
        System.arraycopy(key, 0, lastKey, 0, keyLength);
        lastKeyLength = keyLength;
    }

    /** The whole block; nothing may be added before the next {@link #reset}. */
    ByteWriter finish() {
        for (int i = 0; i < restartCount; i++) {
            bytes.i32(restarts[i]);
        }
        if (restartCount == 0) {
            bytes.i32(0); // a block without pairs still has one restart point
        }
        bytes.i32(Math.max(1, restartCount));
        return bytes;
    }

    /** Seven bits a byte, the lowest first. */
    static void varint(long value, ByteWriter out) {
        long left = value;
        while (left >>> 7 != 0) {
            out.u8((int) left & 0x7F | 0x80);
            left >>>= 7;
        }
        out.u8((int) left);
    }
}
