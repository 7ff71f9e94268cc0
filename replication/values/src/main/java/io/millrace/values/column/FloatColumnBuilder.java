package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Builds a {@link FloatColumn}. */
public final class FloatColumnBuilder extends PrimitiveColumnBuilder {
    private float[] values;

    public FloatColumnBuilder(int expectedRowCount) {
        super(Float.BYTES);
        this.values = new float[Allowance.arrayLength(Math.max(16, expectedRowCount), 4)];
    }

    public void append(float value) {
        if (rowCount == values.length) {
            values = Arrays.copyOf(values, Allowance.grownLength(rowCount, 0, 4));
        }
        values[rowCount++] = value;
    }

    @Override
    public void appendDefault() {
        append(0f);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else {
            append(((FloatColumn) source).valueAt(row));
        }
    }

    @Override
    public FloatColumn build() {
        return new FloatColumn(values, 0, rowCount);
    }
}
