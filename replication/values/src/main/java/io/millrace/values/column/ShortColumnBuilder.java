package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link ShortColumn}. */
public final class ShortColumnBuilder extends PrimitiveColumnBuilder {
    private short[] values;
    private final short defaultValue;

    /** {@code defaultValue} is not zero for an Enum. */
    public ShortColumnBuilder(int expectedRowCount, short defaultValue) {
        super(Short.BYTES);
        this.values = new short[Allowance.arrayLength(Math.max(16, expectedRowCount), 2)];
        this.defaultValue = defaultValue;
    }

    public void append(short value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 2));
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
            append(((ShortColumn) source).valueAt(row));
        }
    }

    @Override
    public ShortColumn build() {
        return new ShortColumn(values, 0, rowCount);
    }
}
