package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;

/**
 * 16-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record ShortColumn(short[] values, int offset, int rowCount) implements Column {
    public ShortColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public short valueAt(int row) {
        return values[offset + row];
    }

    /** The value zero-extended. */
    public int unsignedAt(int row) {
        return Short.toUnsignedInt(values[offset + row]);
    }

    @Override
    public ShortColumn slice(int fromRow, int endRowExclusive) {
        return new ShortColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public ShortColumn gather(int[] rows, int count) {
        short[] out = new short[Allowance.arrayLength(count, 2)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new ShortColumn(out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return 2L * rowCount;
    }
}
