package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link ByteColumn}. */
public final class ByteColumnBuilder extends PrimitiveColumnBuilder {
    private byte[] values;
    private final byte defaultValue;

    public ByteColumnBuilder(int expectedRowCount) {
        this(expectedRowCount, (byte) 0);
    }

    /** {@code defaultValue} is not zero for an Enum. */
    public ByteColumnBuilder(int expectedRowCount, byte defaultValue) {
        super(Byte.BYTES);
        this.values = new byte[Allowance.arrayLength(Math.max(16, expectedRowCount), 1)];
        this.defaultValue = defaultValue;
    }

    public void append(byte value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 1));
        }
        values[rowCount++] = value;
    }

    @Override
    public void appendDefault() {
        append(defaultValue);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else {
            append(((ByteColumn) source).valueAt(row));
        }
    }

    @Override
    public ByteColumn build() {
        return new ByteColumn(values, 0, rowCount);
    }
}
