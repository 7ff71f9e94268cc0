package io.millrace.sql.bulk;

import java.util.Arrays;

/** Numbers keys of one word. Its hash is its own, and cheaper than one that is read from memory. Finding changes nothing. */
final class LongTable extends KeyTable {
    private long[] keys = {};

    @Override
    long[] words() {
        return keys;
    }

    /** Writes each row's number, or -1 for a key that is neither there nor added. */
    void number(long[] rows, int[] out, boolean adds) {
        for (int from = 0; from < out.length; from += RUN_ROWS) {
            int end = Math.min(out.length, from + RUN_ROWS);
            if (adds) {
                reserve(end - from);
            }
            if (isLarge()) {
                touch(rows, from, end, out);
            }
            if (adds) {
                add(rows, from, end, out);
            } else {
                find(rows, from, end, out);
            }
        }
    }

    /** Prefetches the slots. What it reads goes to {@code out}, so that the compiler does not drop the reads. */
    private void touch(long[] rows, int from, int end, int[] out) {
        int mask = slots.length - 1;
        for (int i = from; i < end; i++) {
            int hash = hash(rows[i]);
            out[i] = likelyNumber(slots[hash & mask], hash, mask);
        }
        for (int i = from; i < end; i++) {
            out[i] = (int) keys[out[i]];
        }
    }

    private void add(long[] rows, int from, int end, int[] out) {
        int mask = slots.length - 1;
        for (int i = from; i < end; i++) {
            long key = rows[i];
            int hash = hash(key);
            int slot = slotOf(key, hash, mask);
            if (slots[slot] == 0) {
                keys[size] = key;
                slots[slot] = cell(hash, size++, mask);
            }
            out[i] = numberIn(slots[slot], mask);
        }
    }

    private void find(long[] rows, int from, int end, int[] out) {
        int mask = slots.length - 1;
        for (int i = from; i < end; i++) {
            out[i] = numberIn(slots[slotOf(rows[i], hash(rows[i]), mask)], mask);
        }
    }

    /** Where the key is, or would be put. */
    private int slotOf(long key, int hash, int mask) {
        int slot = hash & mask;
        int cell = slots[slot];
        while (cell != 0 && !(mayHold(cell, hash, mask) && keys[numberIn(cell, mask)] == key)) {
            slot = slot + 1 & mask;
            cell = slots[slot];
        }
        return slot;
    }

    private static int hash(long key) {
        long mixed = (key ^ key >>> 32) * 0xD6E8FEB86659FD93L;
        return (int) ((mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L >>> 32);
    }

    @Override
    void resize(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
    }

    @Override
    int hashOf(int number) {
        return hash(keys[number]);
    }

    @Override
    int bytesPerKey() {
        return Long.BYTES;
    }
}
