package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * 32-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record IntColumn(int[] values, int offset, int rowCount) implements Column {
    public IntColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public int valueAt(int row) {
        return values[offset + row];
    }

    /** The value zero-extended. */
    public long unsignedAt(int row) {
        return Integer.toUnsignedLong(values[offset + row]);
    }

    @Override
    public IntColumn slice(int fromRow, int endRowExclusive) {
        return new IntColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public IntColumn gather(int[] rows, int count) {
        int[] out = new int[Allowance.arrayLength(count, 4)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new IntColumn(out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return 4L * rowCount;
    }
}
