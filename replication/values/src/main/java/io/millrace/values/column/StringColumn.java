package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/**
 * Byte strings: one array of bytes and row count + 1 offsets into it. Bytes need not be valid UTF-8.
 *
 * <p>Takes ownership of both arrays, and nobody may write them; row r is {@code bytes[offsets[offset + r], offsets[offset + r + 1])}.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record StringColumn(byte[] bytes, int[] offsets, int offset, int rowCount) implements Column {
    public StringColumn {
        if (offset < 0 || rowCount < 0 || offset + rowCount + 1 > offsets.length) {
            throw new IllegalArgumentException(
                    "offset=" + offset + " rowCount=" + rowCount + " offsets=" + offsets.length);
        }
    }

    public int startAt(int row) {
        return offsets[offset + row];
    }

    public int endAt(int row) {
        return offsets[offset + row + 1];
    }

    public int lengthAt(int row) {
        return offsets[offset + row + 1] - offsets[offset + row];
    }

    public byte[] copyBytesAt(int row) {
        return Arrays.copyOfRange(bytes, startAt(row), endAt(row));
    }

    /** Decoded as UTF-8, malformed input replaced; allocates: not for hot paths. */
    public String stringAt(int row) {
        return ByteText.decode(bytes, startAt(row), startAt(row) + lengthAt(row));
    }

    @Override
    public StringColumn slice(int fromRow, int endRowExclusive) {
        return new StringColumn(bytes, offsets, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public StringColumn gather(int[] rows, int count) {
        int[] out = new int[Allowance.arrayLength(count + 1L, 4)];
        long total = 0;
        for (int i = 0; i < count; i++) {
            total += lengthAt(rows[i]);
            out[i + 1] = (int) total;
        }
        byte[] copy = new byte[Allowance.arrayLength(total, 1)];
        // Strings that follow each other are copied at once.
        int from = 0;
        int copied = 0;
        for (int i = 0; i < count; i++) {
            int start = startAt(rows[i]);
            if (start - from != out[i] - copied && out[i + 1] > out[i]) {
                ShortBytes.copy(bytes, from, copy, copied, out[i] - copied);
                from = start;
                copied = out[i];
            }
        }
        System.arraycopy(bytes, from, copy, copied, copy.length - copied);
        return new StringColumn(copy, out, 0, count);
    }

    @Override
    public long sizeBytes() {
        return offsets[offset + rowCount] - offsets[offset] + 4L * rowCount;
    }
}
