package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.hash.IntHash;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.Optional;

/**
 * A small set of numbers, as IN lists are, in a table where no two of them share a slot. A row then costs one multiplication and one
 * comparison, and no branch. Numbers are equal as in a {@link KeyIndex}. Immutable.
 */
public final class FewNumbers {
    private static final int MAX_COUNT = 64;
    private static final int MAX_TRIES = 64;

    /** Free slots hold some member. */
    private final long[] slots;
    private final long factor;
    private final int shift;

    private FewNumbers(long[] members, long factor) {
        // With so many slots, about one factor in three keeps all members apart.
        this.slots = new long[Integer.highestOneBit(Math.max(2, members.length * members.length))];
        this.factor = factor;
        this.shift = Long.SIZE - Integer.numberOfTrailingZeros(slots.length);
        Arrays.fill(slots, members[0]);
        for (long member : members) {
            slots[slotOf(member)] = member;
        }
    }

    /** Empty unless the rows are a few numbers, with no NULL among them. */
    public static Optional<FewNumbers> of(DataType type, Column column, int rowCount) {
        if (rowCount == 0 || rowCount > MAX_COUNT || !KeyLayout.isNumber(type.shape()) || !takes(column)) {
            return Optional.empty();
        }
        long[] members = new long[rowCount];
        KeyBits.read(column, rowCount, members);
        for (int attempt = 1; attempt <= MAX_TRIES; attempt++) {
            FewNumbers set = new FewNumbers(members, IntHash.mix64(attempt) | 1);
            if (Arrays.stream(members).allMatch(member -> set.slots[set.slotOf(member)] == member)) {
                return Optional.of(set);
            }
        }
        return Optional.empty();
    }

    /** Whether {@link #contains} can be asked about a column. */
    public static boolean takes(Column column) {
        return !KeyBytes.canHaveNulls(column);
    }

    private int slotOf(long bits) {
        return (int) (bits * factor >>> shift);
    }

    /** 1 where the row is in the set, else 0. */
    public byte[] contains(Column column, int rowCount) {
        if (column instanceof LongColumn longs) {
            return contains(longs.values(), longs.offset(), rowCount);
        }
        long[] bits = new long[Allowance.arrayLength(rowCount, Long.BYTES)];
        KeyBits.read(column, rowCount, bits);
        return contains(bits, 0, rowCount);
    }

    private byte[] contains(long[] bits, int offset, int rowCount) {
        byte[] out = new byte[rowCount];
        for (int i = 0; i < rowCount; i++) {
            long difference = slots[slotOf(bits[offset + i])] ^ bits[offset + i];
            out[i] = (byte) ((difference - 1 & ~difference) >>> 63);
        }
        return out;
    }
}
