package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringColumn;
import io.millrace.values.hash.IntHash;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Byte strings to non-negative ints, open addressing; keys are copied into one array. Owned by one thread. */
final class BytesTable {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private int[] table = new int[64]; // entry + 1; 0 = free
    private int[] hashes = new int[32];
    private int[] values = new int[32];
    private int[] ends = new int[32];
    private byte[] keys = new byte[256];
    private int size;

    /** -1 when absent. */
    int find(byte[] source, int from, int length) {
        int hash = hash(source, from, length);
        int mask = table.length - 1;
        int slot = hash & mask;
        while (table[slot] != 0) {
            int entry = table[slot] - 1;
            if (hashes[entry] == hash) {
                int start = entry == 0 ? 0 : ends[entry - 1];
                if (Arrays.equals(keys, start, ends[entry], source, from, from + length)) {
                    return values[entry];
                }
            }
            slot = slot + 1 & mask;
        }
        return -1;
    }

    /** Whether the table is unlikely to be in the processor's cache. */
    boolean isLarge() {
        return size > 1 << 15;
    }

    /** As {@link LongTable#touch}, for some rows. Each pass reads what the one before has found. */
    long touch(StringColumn strings, int fromRow, int endRowExclusive) {
        int[] places = new int[endRowExclusive - fromRow];
        for (int i = 0; i < places.length; i++) {
            places[i] = hash(strings.bytes(), strings.startAt(fromRow + i), strings.lengthAt(fromRow + i))
                    & table.length - 1;
        }
        for (int i = 0; i < places.length; i++) {
            places[i] = Math.max(0, table[places[i]] - 1);
        }
        long sum = 0;
        for (int i = 0; i < places.length; i++) {
            sum += hashes[places[i]] + (long) values[places[i]];
            places[i] = ends[Math.max(0, places[i] - 1)];
        }
        for (int place : places) {
            sum += keys[Math.min(place, keys.length - 1)];
        }
        return sum;
    }

    /** The key must be absent. */
    void put(byte[] source, int from, int length, int value) {
        if (size == ends.length) {
            Allowance.ask(24L * size);
            ends = Arrays.copyOf(ends, size * 2);
            hashes = Arrays.copyOf(hashes, size * 2);
            values = Arrays.copyOf(values, size * 2);
        }
        int start = size == 0 ? 0 : ends[size - 1];
        if (length > keys.length - start) {
            keys = Arrays.copyOf(keys, Allowance.grownLength(keys.length, (long) start + length, 1));
        }
        System.arraycopy(source, from, keys, start, length);
        ends[size] = start + length;
        hashes[size] = hash(source, from, length);
        values[size] = value;
        size++;
        if (size * 2 > table.length) {
            table = new int[Allowance.grownLength(table.length, 0, 4)];
            for (int e = 0; e < size; e++) {
                insert(e);
            }
        } else {
            insert(size - 1);
        }
    }

    /** Heap bytes of the table. */
    long sizeBytes() {
        return 4L * table.length + 12L * ends.length + keys.length;
    }

    private void insert(int entry) {
        int mask = table.length - 1;
        int slot = hashes[entry] & mask;
        while (table[slot] != 0) {
            slot = slot + 1 & mask;
        }
        table[slot] = entry + 1;
    }

    private static int hash(byte[] source, int from, int length) {
        long h = length * 0x9E3779B97F4A7C15L;
        int i = from;
        int end = from + length;
        for (; i + 8 < end; i += 8) {
            h = (h ^ (long) LONGS.get(source, i)) * 0xFF51AFD7ED558CCDL;
            h ^= h >>> 32;
        }
        long tail = 0;
        if (length >= 8) {
            tail = (long) LONGS.get(source, end - 8);
        } else {
            for (; i < end; i++) {
                tail = tail << 8 | source[i] & 0xFF;
            }
        }
        return (int) IntHash.mix64(h ^ tail);
    }
}
