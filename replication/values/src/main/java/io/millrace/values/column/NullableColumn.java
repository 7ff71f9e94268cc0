package io.millrace.values.column;

/**
 * A mask (1 = NULL) beside the values; at NULLs the value is a default that means nothing.
 *
 * <p>Takes ownership of {@code nulls}, and nobody may write them; {@code values} row r belongs to {@code nulls[offset + r]}.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record NullableColumn(byte[] nulls, int offset, Column values) implements Column {
    public NullableColumn {
        if (offset < 0 || offset + values.rowCount() > nulls.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + values.rowCount() + " nulls=" + nulls.length);
        }
    }

    @Override
    public int rowCount() {
        return values.rowCount();
    }

    @Override
    public boolean isNull(int row) {
        return nulls[offset + row] != 0;
    }

    @Override
    public NullableColumn slice(int fromRow, int endRowExclusive) {
        return new NullableColumn(nulls, offset + fromRow, values.slice(fromRow, endRowExclusive));
    }

    @Override
    public NullableColumn gather(int[] rows, int count) {
        byte[] out = new byte[count];
        for (int i = 0; i < count; i++) {
            out[i] = nulls[offset + rows[i]];
        }
        return new NullableColumn(out, 0, values.gather(rows, count));
    }

    @Override
    public long sizeBytes() {
        return rowCount() + values.sizeBytes();
    }
}
