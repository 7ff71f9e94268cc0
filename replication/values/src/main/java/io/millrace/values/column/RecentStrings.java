package io.millrace.values.column;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * A cache of the short strings that were seen last, with a number for each. It lets a loop skip the work for a string that it has just had.
 * A string is kept as two words, so a look-up has no loop and no branch that depends on its length. Owned by one thread.
 */
public final class RecentStrings {
    public static final int ABSENT = -1;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** The last byte of the two words holds the length. */
    private static final int KEY_BYTES = 2 * Long.BYTES;
    /** By length: the bits of the first word, and of the second, that belong to a string. */
    private static final long[] MASKS = IntStream.range(0, 2 * KEY_BYTES)
            .map(i -> i / 2 - i % 2 * Long.BYTES)
            .mapToLong(bytes -> bytes >= Long.BYTES ? -1 : ~(-1L << Byte.SIZE * Math.max(0, bytes)))
            .toArray();
    private static final int MOST_SLOT_BITS = 11;
    private static final long ODD_A = 0x9E3779B97F4A7C15L;
    private static final long ODD_B = 0xFF51AFD7ED558CCDL;

    private final int slotBits;
    /** Two words for each slot; zeros if it is free. */
    private final long[] keys;
    /** One for each slot, and a last one that takes the numbers of strings which cannot be kept. */
    private final int[] numbers;
    private int missedSlot;

    /** @param lookupCount about how many strings it will be asked for. For few it takes little memory */
    public RecentStrings(long lookupCount) {
        slotBits = Math.clamp(Long.SIZE - Long.numberOfLeadingZeros(lookupCount / 4), 1, MOST_SLOT_BITS);
        keys = new long[2 << slotBits];
        numbers = new int[(1 << slotBits) + 1];
    }

    /** Whether the string was found. False says nothing: it may have been pushed out, or be too long. */
    public boolean isRepeated(byte[] bytes, int from, int length) {
        return find(bytes, from, length) != ABSENT;
    }

    /** The number of the string. If it is {@link #ABSENT}, the string takes the place of another, and the caller may {@link #number} it. */
    public int find(byte[] bytes, int from, int length) {
        if (length >= KEY_BYTES || from > bytes.length - KEY_BYTES) {
            missedSlot = numbers.length - 1;
            return ABSENT;
        }
        long first = (long) WORDS.get(bytes, from) & MASKS[2 * length];
        long second = (long) WORDS.get(bytes, from + Long.BYTES) & MASKS[2 * length + 1] | length + 1L << 56;
        int slot = (int) ((first * ODD_A + second * ODD_B) >>> Long.SIZE - slotBits);
        if ((keys[2 * slot] ^ first | keys[2 * slot + 1] ^ second) == 0) {
            return numbers[slot];
        }
        keys[2 * slot] = first;
        keys[2 * slot + 1] = second;
        missedSlot = slot;
        return ABSENT;
    }

    /** Gives its number, which is not negative, to the string that was absent last. */
    public void number(int number) {
        numbers[missedSlot] = number;
    }
}
