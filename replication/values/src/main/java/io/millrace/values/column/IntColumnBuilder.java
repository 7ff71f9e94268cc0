package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link IntColumn}. */
public final class IntColumnBuilder extends PrimitiveColumnBuilder {
    private int[] values;

    public IntColumnBuilder(int expectedRowCount) {
        super(Integer.BYTES);
        this.values = new int[Allowance.arrayLength(Math.max(16, expectedRowCount), 4)];
    }

    public void append(int value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 4));
        }
        values[rowCount++] = value;
    }

    @Override
    public void appendDefault() {
        append(0);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else {
            append(((IntColumn) source).valueAt(row));
        }
    }

    @Override
    public IntColumn build() {
        return new IntColumn(values, 0, rowCount);
    }
}
