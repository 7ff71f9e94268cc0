package io.millrace.lake.delete;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * One column of a table's key. It gives equal values equal bytes, also where a file is from before the column was widened. A value's <i>rank</i> is a
 * number that never falls as the values rise, so a range of values is within the range of its ends' ranks. Immutable.
 */
public record KeyColumn(int fieldId, Form form) {
    /** How values are compared. */
    public enum Form {
        INTEGER, DECIMAL, BYTES,
        /** Writers disagree about the order of UUIDs, so their bounds are not used. */
        UNORDERED
    }

    /** @throws UserException BAD_ARGUMENTS (36) if such a field cannot be in a key */
    public static KeyColumn of(Types.NestedField field) {
        return new KeyColumn(field.fieldId(), switch (field.type().typeId()) {
            case BOOLEAN, INTEGER, LONG, DATE, TIME, TIMESTAMP -> Form.INTEGER;
            case DECIMAL -> Form.DECIMAL;
            case STRING, BINARY, FIXED -> Form.BYTES;
            case UUID -> Form.UNORDERED;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS, "Column " + field.name() + " has the type "
                    + field.type()
                    + " in Iceberg, and so cannot be in ORDER BY. Use integers, decimals, times, strings or UUIDs");
        });
    }

    /** Whether Parquet has the values of this type as little-endian integers, and not as bytes. */
    static boolean isStoredAsInteger(Type type) {
        return switch (type.typeId()) {
            case BOOLEAN, INTEGER, LONG, DATE, TIME, TIMESTAMP -> true;
            case DECIMAL -> ((Types.DecimalType) type).precision() <= 18;
            default -> false;
        };
    }

    static void putNull(ByteSink key) {
        key.put(0);
    }

    void put(long value, ByteSink key) {
        key.put(1);
        if (form == Form.DECIMAL) {
            key.putLittleEndian(value >> 63, Long.BYTES);
        }
        key.putLittleEndian(value, Long.BYTES);
    }

    void put(byte[] bytes, int from, int length, ByteSink key) {
        key.put(1);
        if (form == Form.DECIMAL) {
            key.putLittleEndian(highWord(bytes, from, length), Long.BYTES);
            key.putLittleEndian(lowWord(bytes, from, length), Long.BYTES);
        } else {
            key.putSized(bytes, from, from + length);
        }
    }

    /** The rank of an integer is the integer itself. This gives that of a decimal in big-endian bytes, or that of a string. */
    long rank(byte[] bytes, int from, int length) {
        if (form == Form.DECIMAL) {
            long high = highWord(bytes, from, length);
            long low = lowWord(bytes, from, length);
            return high == low >> 63 ? low : high < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        long prefix = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix = prefix << 8 | (i < length ? bytes[from + i] & 0xFF : 0);
        }
        return prefix ^ Long.MIN_VALUE;
    }

    private static long highWord(byte[] bytes, int from, int length) {
        return lowWord(bytes, from, Math.max(0, length - Long.BYTES));
    }

    /** Returns the last eight bytes, or fewer with the sign of the byte at {@code from}. */
    private static long lowWord(byte[] bytes, int from, int length) {
        long word = bytes[from] >> 7;
        for (int i = 0; i < length; i++) {
            word = word << 8 | bytes[from + i] & 0xFF;
        }
        return word;
    }
}
