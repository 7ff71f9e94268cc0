package io.millrace.sql.aggregate.collecting;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.hash.IntHash;
import java.util.function.LongConsumer;

/** Unsigned integers, by open addressing. A method that adds returns the bytes by which the set grew. Owned by one thread. */
final class IntegerSet {
    private static final int[] NO_TABLE = {};
    private static final int MIN_SLOTS = 2;

    /** Whether a slot has two ints, the low half first. */
    private final boolean isWide;
    /** A free slot holds 0. */
    private int[] table = NO_TABLE;
    private int usedSlots;
    private boolean hasZero;

    /** @param isWide whether values may have more than 32 bits */
    IntegerSet(boolean isWide) {
        this.isWide = isWide;
    }

    int size() {
        return usedSlots + (hasZero ? 1 : 0);
    }

    long add(long value) {
        if (value == 0) {
            hasZero = true;
            return 0;
        }
        long grownBytes = reserve(1);
        usedSlots += put(value) ? 1 : 0;
        return grownBytes;
    }

    /** Reads the place of a value, which brings it into the cache. Unlike additions, many such reads wait for memory together. */
    int touch(long value) {
        return table.length == 0 ? 0 : table[((int) IntHash.mix64(value) << (isWide ? 1 : 0)) & table.length - 1];
    }

    long addAll(IntegerSet other) {
        // Values that come in the order of a table would pile up in one that has yet to grow.
        long grownBytes = reserve(other.usedSlots);
        hasZero |= other.hasZero;
        putAll(other.table);
        return grownBytes;
    }

    /** Makes room for so many more values. At most 7 of 8 slots are used, and one is always free. */
    long reserve(int more) {
        long wanted = (long) usedSlots + more;
        return more == 0 || wanted * 8 <= slotCount(table) * 7L ? 0 : grow(wanted);
    }

    private long grow(long wanted) {
        long slots = Math.max(MIN_SLOTS, Long.highestOneBit(wanted * 8 / 7) * 2);
        int[] old = table;
        table = new int[Allowance.grownLength(old.length, isWide ? 2 * slots : slots, Integer.BYTES)];
        usedSlots = 0;
        putAll(old);
        return (long) Integer.BYTES * (table.length - old.length);
    }

    private void putAll(int[] from) {
        for (int slot = 0; slot < slotCount(from); slot++) {
            long value = valueAt(from, slot);
            usedSlots += value != 0 && put(value) ? 1 : 0;
        }
    }

    /** Returns whether the value is new. Steps grow by one, which reaches every slot and keeps runs short in a full table. */
    private boolean put(long value) {
        int mask = slotCount(table) - 1;
        int slot = (int) IntHash.mix64(value) & mask;
        for (int step = 1; valueAt(table, slot) != 0; step++) {
            if (valueAt(table, slot) == value) {
                return false;
            }
            slot = (slot + step) & mask;
        }
        if (isWide) {
            table[2 * slot] = (int) value;
            table[2 * slot + 1] = (int) (value >>> 32);
        } else {
            table[slot] = (int) value;
        }
        return true;
    }

    void forEach(LongConsumer action) {
        if (hasZero) {
            action.accept(0);
        }
        for (int slot = 0; slot < slotCount(table); slot++) {
            if (valueAt(table, slot) != 0) {
                action.accept(valueAt(table, slot));
            }
        }
    }

    private int slotCount(int[] of) {
        return isWide ? of.length >>> 1 : of.length;
    }

    private long valueAt(int[] of, int slot) {
        return isWide ? Integer.toUnsignedLong(of[2 * slot]) | (long) of[2 * slot + 1] << 32
                : Integer.toUnsignedLong(of[slot]);
    }
}
