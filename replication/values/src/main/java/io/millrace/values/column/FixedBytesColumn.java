package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Values of {@code width} bytes each.
 *
 * <p>Takes ownership of {@code bytes}, and nobody may write them; row r is {@code bytes[(offset + r) * width, +width)}.
 */
@SuppressWarnings("ArrayRecordComponent") // see Column
public record FixedBytesColumn(byte[] bytes, int width, int offset, int rowCount) implements Column {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    public FixedBytesColumn {
        if (width < 1 || offset < 0 || rowCount < 0 || (long) (offset + rowCount) * width > bytes.length) {
            throw new IllegalArgumentException(
                    "width=" + width + " offset=" + offset + " rowCount=" + rowCount + " bytes="
                            + bytes.length);
        }
    }

    public int startAt(int row) {
        return (offset + row) * width;
    }

    /** Eight bytes of a value as a little-endian long. */
    public long wordAt(int row, int word) {
        return (long) LONGS.get(bytes, startAt(row) + 8 * word);
    }

    public byte[] copyBytesAt(int row) {
        return Arrays.copyOfRange(bytes, startAt(row), startAt(row) + width);
    }

    @Override
    public FixedBytesColumn slice(int fromRow, int endRowExclusive) {
        return new FixedBytesColumn(bytes, width, offset + fromRow, endRowExclusive - fromRow);
    }

    @Override
    public FixedBytesColumn gather(int[] rows, int count) {
        byte[] out = new byte[Allowance.arrayLength((long) count * width, 1)];
        for (int i = 0; i < count; i++) {
            System.arraycopy(bytes, startAt(rows[i]), out, i * width, width);
        }
        return new FixedBytesColumn(out, width, 0, count);
    }

    @Override
    public long sizeBytes() {
        return (long) width * rowCount;
    }
}
