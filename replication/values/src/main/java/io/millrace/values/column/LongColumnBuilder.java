package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link LongColumn}. */
public final class LongColumnBuilder extends PrimitiveColumnBuilder {
    private long[] values;

    public LongColumnBuilder(int expectedRowCount) {
        super(Long.BYTES);
        this.values = new long[Allowance.arrayLength(Math.max(16, expectedRowCount), 8)];
    }

    public void append(long value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 8));
        }
        values[rowCount++] = value;
    }

    @Override
    public void appendDefault() {
        append(0L);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else {
            append(((LongColumn) source).valueAt(row));
        }
    }

    @Override
    public LongColumn build() {
        return new LongColumn(values, 0, rowCount);
    }
}
