package io.millrace.sql.json;

import io.millrace.values.text.JsonScan;
import java.util.Arrays;
import java.util.List;

/** A hash table of the names of members, which is searched with bytes of a text, without a copy. Immutable. */
final class MemberNames {
    static final int NONE = -1;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final byte[][] names;
    /** The first and the last eight bytes of each name. With the length, they tell names of up to sixteen bytes apart. */
    private final long[] words;
    /** The number of a name, or {@link #NONE}. At most a quarter is taken, so most searches for other names end at once. */
    private final int[] slots;
    private final int shift;

    /** Of equal names, the first is found. */
    MemberNames(List<byte[]> names) {
        this.names = names.toArray(byte[][]::new);
        this.words = new long[2 * names.size()];
        this.slots = new int[Integer.highestOneBit(names.size() + 1) * 8];
        this.shift = Long.numberOfLeadingZeros(slots.length - 1L);
        Arrays.fill(slots, NONE);
        for (int i = 0; i < names.size(); i++) {
            byte[] name = names.get(i);
            words[2 * i] = head(name, 0, name.length);
            words[2 * i + 1] = tail(name, 0, name.length);
            int slot = slotOf(words[2 * i], words[2 * i + 1]);
            while (slots[slot] != NONE) {
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = i;
        }
    }

    /** The number of the name with these bytes, or {@link #NONE}. */
    int find(byte[] b, int from, int end) {
        long head = head(b, from, end);
        long tail = tail(b, from, end);
        int length = end - from;
        for (int slot = slotOf(head, tail);; slot = (slot + 1) & (slots.length - 1)) {
            int i = slots[slot];
            if (i == NONE || (words[2 * i] == head && words[2 * i + 1] == tail && names[i].length == length
                    && (length <= 2 * Long.BYTES || Arrays.equals(names[i], 0, length, b, from, end)))) {
                return i;
            }
        }
    }

    private int slotOf(long head, long tail) {
        return (int) (((head ^ Long.rotateLeft(tail, 29)) * MULTIPLIER) >>> shift);
    }

    private static long head(byte[] b, int from, int end) {
        int count = Math.min(end - from, Long.BYTES);
        if (from <= b.length - Long.BYTES) {
            // Two shifts, because one of 64 bits would do nothing.
            return (long) JsonScan.LONGS.get(b, from) & ~(-1L << (4 * count) << (4 * count));
        }
        long word = 0;
        for (int i = 0; i < count; i++) {
            word |= (b[from + i] & 0xFFL) << (8 * i);
        }
        return word;
    }

    private static long tail(byte[] b, int from, int end) {
        return end - from > Long.BYTES ? (long) JsonScan.LONGS.get(b, end - Long.BYTES) : 0;
    }
}
