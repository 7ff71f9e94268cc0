package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * 64-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record DoubleColumn(double[] values, int offset, int rowCount) implements Column {
    public DoubleColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public double valueAt(int row) {
        return values[offset + row];
    }

    @Override
    public DoubleColumn slice(int fromRow, int endRowExclusive) {
        return new DoubleColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public DoubleColumn gather(int[] rows, int count) {
        double[] out = new double[Allowance.arrayLength(count, 8)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new DoubleColumn(out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return 8L * rowCount;
    }
}
