package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * 8-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record ByteColumn(byte[] values, int offset, int rowCount) implements Column {
    public ByteColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public byte valueAt(int row) {
        return values[offset + row];
    }

    /** The value zero-extended. */
    public int unsignedAt(int row) {
        return Byte.toUnsignedInt(values[offset + row]);
    }

    @Override
    public ByteColumn slice(int fromRow, int endRowExclusive) {
        return new ByteColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public ByteColumn gather(int[] rows, int count) {
        byte[] out = new byte[Allowance.arrayLength(count, 1)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new ByteColumn(out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return rowCount;
    }
}
