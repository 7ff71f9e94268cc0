package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/**
 * 64-bit values.
 *
 * <p>Takes ownership of {@code values}; only {@code [offset, offset + rowCount)} is used. Loops over many rows may read that array, and
 * nobody may write it.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record LongColumn(long[] values, int offset, int rowCount) implements Column {
    public LongColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount > values.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " length=" + values.length);
        }
    }

    public long valueAt(int row) {
        return values[offset + row];
    }

    @Override
    public LongColumn slice(int fromRow, int endRowExclusive) {
        return new LongColumn(values, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public LongColumn gather(int[] rows, int count) {
        long[] out = new long[Allowance.arrayLength(count, 8)];
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + rows[i]];
        }
        return new LongColumn(out, 0, count);
    }

    /** A copy of the values in this view. */
    public long[] copyValues() {
        return Arrays.copyOfRange(values, offset, offset + rowCount);
    }

    @Override
    public long sizeBytes() {
        return 8L * rowCount;
    }
}
