package io.millrace.sql.bulk;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;

/** The least and the greatest of some integers, extended to 64 bits by their sign. */
public record IntegerBounds(long least, long greatest) {
    /** Of the first rows of a plain column of integers, at least one. */
    public static IntegerBounds of(Column column, boolean isSigned, int rowCount) {
        return switch (column) {
            case ByteColumn c -> of(c.values(), c.offset(), c.offset() + rowCount, isSigned ? -1 : 0xFF);
            case ShortColumn c -> of(c.values(), c.offset(), c.offset() + rowCount, isSigned ? -1 : 0xFFFF);
            case IntColumn c -> of(c.values(), c.offset(), c.offset() + rowCount, isSigned ? 0 : Integer.MIN_VALUE);
            case LongColumn c -> of(c.values(), c.offset(), c.offset() + rowCount, isSigned ? 0 : Long.MIN_VALUE);
            default -> throw new IllegalArgumentException("no integers in " + column.getClass().getSimpleName());
        };
    }

    private static IntegerBounds of(byte[] values, int from, int end, int mask) {
        int least = Integer.MAX_VALUE;
        int greatest = Integer.MIN_VALUE;
        for (int i = from; i < end; i++) {
            least = Math.min(least, values[i] & mask);
            greatest = Math.max(greatest, values[i] & mask);
        }
        return new IntegerBounds(least, greatest);
    }

    private static IntegerBounds of(short[] values, int from, int end, int mask) {
        int least = Integer.MAX_VALUE;
        int greatest = Integer.MIN_VALUE;
        for (int i = from; i < end; i++) {
            least = Math.min(least, values[i] & mask);
            greatest = Math.max(greatest, values[i] & mask);
        }
        return new IntegerBounds(least, greatest);
    }

    /** With the top bit flipped, unsigned numbers have the order of signed ones. */
    private static IntegerBounds of(int[] values, int from, int end, int flip) {
        int least = Integer.MAX_VALUE;
        int greatest = Integer.MIN_VALUE;
        for (int i = from; i < end; i++) {
            least = Math.min(least, values[i] ^ flip);
            greatest = Math.max(greatest, values[i] ^ flip);
        }
        return new IntegerBounds((long) least - flip, (long) greatest - flip);
    }

    private static IntegerBounds of(long[] values, int from, int end, long flip) {
        long least = Long.MAX_VALUE;
        long greatest = Long.MIN_VALUE;
        for (int i = from; i < end; i++) {
            least = Math.min(least, values[i] ^ flip);
            greatest = Math.max(greatest, values[i] ^ flip);
        }
        return new IntegerBounds(least ^ flip, greatest ^ flip);
    }

    /** How many integers it spans, or {@code limit} if they are more. */
    int count(int limit) {
        return Long.compareUnsigned(greatest - least, limit) < 0 ? (int) (greatest - least) + 1 : limit;
    }
}
