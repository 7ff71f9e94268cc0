package io.millrace.values.column;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Appends a value to a builder of whatever physical shape its column has. Chains of exact-class tests, as they cost less per value
 * than a call through an interface.
 */
public final class Append {
    private Append() {}

    /** The low bits of {@code value}, as many as the column is wide. */
    public static void bits(ColumnBuilder to, long value) {
        if (to instanceof LongColumnBuilder c) {
            c.append(value);
        } else if (to instanceof IntColumnBuilder c) {
            c.append((int) value);
        } else if (to instanceof ByteColumnBuilder c) {
            c.append((byte) value);
        } else if (to instanceof ShortColumnBuilder c) {
            c.append((short) value);
        } else if (to instanceof DictionaryColumnBuilder c) {
            c.appendBits(value);
        } else {
            throw new IllegalStateException("no integers in " + to.getClass().getSimpleName());
        }
    }

    public static void floating(ColumnBuilder to, double value) {
        if (to instanceof DoubleColumnBuilder c) {
            c.append(value);
        } else if (to instanceof DictionaryColumnBuilder c) {
            c.appendBits(Double.doubleToRawLongBits(value));
        } else {
            throw new IllegalStateException("no doubles in " + to.getClass().getSimpleName());
        }
    }

    public static void floating(ColumnBuilder to, float value) {
        if (to instanceof FloatColumnBuilder c) {
            c.append(value);
        } else if (to instanceof DictionaryColumnBuilder c) {
            c.appendBits(Float.floatToRawIntBits(value));
        } else {
            throw new IllegalStateException("no floats in " + to.getClass().getSimpleName());
        }
    }

    /** A value of 16 bytes as two little-endian longs. */
    public static void longPair(ColumnBuilder to, long first, long second) {
        if (to instanceof FixedBytesColumnBuilder c) {
            c.append(first, second);
        } else {
            bytes(to, ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(first).putLong(second).array(), 0,
                    16);
        }
    }

    public static void emptyString(ColumnBuilder to) {
        if (to instanceof DictionaryColumnBuilder c) {
            c.appendEmpty();
        } else {
            ((StringColumnBuilder) to).appendDefault();
        }
    }

    public static void bytes(ColumnBuilder to, byte[] b, int from, int length) {
        if (to instanceof StringColumnBuilder c) {
            c.append(b, from, length);
        } else if (to instanceof DictionaryColumnBuilder c) {
            c.append(b, from, length);
        } else if (to instanceof FixedBytesColumnBuilder c) {
            c.append(b, from, length);
        } else {
            throw new IllegalStateException("no bytes in " + to.getClass().getSimpleName());
        }
    }
}
