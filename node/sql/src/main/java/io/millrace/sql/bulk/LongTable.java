package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;

/** Longs to non-negative ints, open addressing. Owned by one thread. */
final class LongTable {
    private long[] keys = new long[64];
    private int[] values = new int[64]; // value + 1; 0 = free
    private int size;

    /** -1 when absent. */
    int find(long key) {
        int mask = values.length - 1;
        int slot = hash(key) & mask;
        while (values[slot] != 0) {
            if (keys[slot] == key) {
                return values[slot] - 1;
            }
            slot = slot + 1 & mask;
        }
        return -1;
    }

    /** Whether the table is unlikely to be in the processor's cache. */
    boolean isLarge() {
        return size > 1 << 15;
    }

    /**
     * Brings a key's place into the cache. Unlike lookups, many such reads in a row wait for memory together.
     *
     * @return a number to be kept, lest the compiler drop the reads
     */
    long touch(long key) {
        int slot = hash(key) & values.length - 1;
        return values[slot] + keys[slot];
    }

    /** The key must be absent. */
    void put(long key, int value) {
        if (++size * 2 > values.length) {
            grow();
        }
        insert(key, value + 1);
    }

    private void insert(long key, int stored) {
        int mask = values.length - 1;
        int slot = hash(key) & mask;
        while (values[slot] != 0) {
            slot = slot + 1 & mask;
        }
        keys[slot] = key;
        values[slot] = stored;
    }

    /** Heap bytes of the table. */
    long sizeBytes() {
        return 12L * values.length;
    }

    private void grow() {
        Allowance.ask(24L * values.length);
        long[] oldKeys = keys;
        int[] oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = new int[oldValues.length * 2];
        for (int i = 0; i < oldValues.length; i++) {
            if (oldValues[i] != 0) {
                insert(oldKeys[i], oldValues[i]);
            }
        }
    }

    private static int hash(long key) {
        long h = key * 0x9E3779B97F4A7C15L;
        return (int) (h ^ h >>> 32);
    }
}
