package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * 32-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record FloatColumn(float[] values, int offset, int rowCount) implements Column {
    public FloatColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public float valueAt(int row) {
        return values[offset + row];
    }

    @Override
    public FloatColumn slice(int fromRow, int endRowExclusive) {
        return new FloatColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public FloatColumn gather(int[] rows, int count) {
        float[] out = new float[Allowance.arrayLength(count, 4)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new FloatColumn(out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return 4L * rowCount;
    }
}
