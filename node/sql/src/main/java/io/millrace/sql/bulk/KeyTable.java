package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;

/**
 * The slots of a hash table whose keys lie in arrays of their own, by number. Open addressing with linear probing, at most half full.
 *
 * <p>A slot is one int, and 0 if free. The bits of the mask hold the key's number + 1. The bits above are those of its hash, so that a
 * probe seldom reads a key that is not the one it looks for.
 *
 * <p>Rows are looked up in runs. In a large table, loops without a decision first read what the lookups of a run will need: such reads
 * wait for memory together, and lookups would wait one after the other.
 */
abstract sealed class KeyTable permits LongTable, WideKeyTable {
    static final int RUN_ROWS = 256;
    private static final int[] NO_SLOTS = {0};
    /** Up to here a table has twice the slots: they cost little, and each collision is a mispredicted branch. */
    private static final int SPARSE_CAPACITY = 1 << 11;
    private static final int LARGE_SLOT_COUNT = 1 << 15;

    int[] slots = NO_SLOTS;
    int size;
    private int capacity;

    /** Makes the arrays by number hold so many keys. */
    abstract void resize(int capacity);

    /** The words of the keys, those of each side by side. */
    abstract long[] words();

    abstract int hashOf(int number);

    /** Of the arrays by number. */
    abstract int bytesPerKey();

    long sizeBytes() {
        return (long) Integer.BYTES * slots.length + (long) bytesPerKey() * capacity;
    }

    /** Makes room for so many more keys. */
    final void reserve(int more) {
        if (more <= capacity - size) {
            return;
        }
        long wanted = Long.highestOneBit(2L * (size + (long) more) - 1);
        int slotCount = Allowance.arrayLength(wanted <= SPARSE_CAPACITY ? 4 * wanted : 2 * wanted, 0);
        capacity = Allowance.grownLength(capacity, wanted, bytesPerKey() + 2 * Integer.BYTES);
        resize(capacity);
        slots = new int[slotCount];
        refill(slots);
    }

    private void refill(int[] free) {
        int mask = free.length - 1;
        for (int number = 0; number < size; number++) {
            int hash = hashOf(number);
            int slot = hash & mask;
            while (free[slot] != 0) {
                slot = slot + 1 & mask;
            }
            free[slot] = cell(hash, number, mask);
        }
    }

    /** Whether the table is unlikely to be in the processor's cache. */
    final boolean isLarge() {
        return slots.length >= LARGE_SLOT_COUNT;
    }

    static int cell(int hash, int number, int mask) {
        return hash & ~mask | number + 1;
    }

    /** -1 for a free slot. */
    static int numberIn(int cell, int mask) {
        return (cell & mask) - 1;
    }

    static boolean mayHold(int cell, int hash, int mask) {
        return ((cell ^ hash) & ~mask) == 0;
    }

    /** The number in a slot that may hold the key; else 0, which is in the cache. Without a branch. */
    static int likelyNumber(int cell, int hash, int mask) {
        return Math.max(0, numberIn(cell, mask)) & (((cell ^ hash) & ~mask) >>> 1) - 1 >> 31;
    }
}
