package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Builds a {@link FixedBytesColumn}. */
public final class FixedBytesColumnBuilder implements ColumnBuilder {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final int width;
    private byte[] bytes;
    private int rowCount;

    public FixedBytesColumnBuilder(int width, int expectedRowCount) {
        this.width = width;
        this.bytes = new byte[Allowance.arrayLength((long) Math.max(16, expectedRowCount) * width, 1)];
    }

    public int width() {
        return width;
    }

    /** Appends {@code length} ≤ width bytes, zero-padded to the width. */
    public void append(byte[] source, int from, int length) {
        if (length > width) {
            throw new IllegalArgumentException("length=" + length + " width=" + width);
        }
        int at = addRow();
        System.arraycopy(source, from, bytes, at, length);
        Arrays.fill(bytes, at + length, at + width, (byte) 0);
    }

    /** Appends a value of 16 bytes as two little-endian longs. */
    public void append(long first, long second) {
        int at = addRow();
        LONGS.set(bytes, at, first);
        LONGS.set(bytes, at + Long.BYTES, second);
    }

    /** Returns where its bytes start. */
    private int addRow() {
        int at = Math.multiplyExact(rowCount, width);
        if (bytes.length - at < width) {
            bytes = Arrays.copyOf(bytes, Allowance.arrayLength(Math.max(16, rowCount * 2L) * width, 1));
        }
        rowCount++;
        return at;
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public void appendDefault() {
        append(bytes, 0, 0);
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
        } else if (source instanceof FixedBytesColumn f && f.width() == width && width == 2 * Long.BYTES) {
            append(f.wordAt(row, 0), f.wordAt(row, 1));
        } else {
            FixedBytesColumn f = (FixedBytesColumn) source;
            append(f.bytes(), f.startAt(row), f.width());
        }
    }

    @Override
    public void truncate(int rowCount) {
        this.rowCount = Math.min(this.rowCount, rowCount);
    }

    @Override
    public void clear() {
        rowCount = 0;
    }

    @Override
    public long sizeBytes() {
        return (long) width * rowCount;
    }

    @Override
    public FixedBytesColumn build() {
        return new FixedBytesColumn(bytes, width, 0, rowCount);
    }
}
