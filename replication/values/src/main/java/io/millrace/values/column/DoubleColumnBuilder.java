package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link DoubleColumn}. */
public final class DoubleColumnBuilder extends PrimitiveColumnBuilder {
    private double[] values;

    public DoubleColumnBuilder(int expectedRowCount) {
        super(Double.BYTES);
        this.values = new double[Allowance.arrayLength(Math.max(16, expectedRowCount), 8)];
    }

    public void append(double value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 8));
        }
        values[rowCount++] = value;
    }

    @Override
    public void appendDefault() {
        append(0d);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else {
            append(((DoubleColumn) source).valueAt(row));
        }
    }

    @Override
    public DoubleColumn build() {
        return new DoubleColumn(values, 0, rowCount);
    }
}
