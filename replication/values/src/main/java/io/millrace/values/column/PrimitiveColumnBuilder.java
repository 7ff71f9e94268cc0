package io.millrace.values.column;

/** Counts the rows of a builder whose values are one array of a primitive type. */
public abstract sealed class PrimitiveColumnBuilder implements ColumnBuilder
        permits ByteColumnBuilder, ShortColumnBuilder, IntColumnBuilder, LongColumnBuilder, FloatColumnBuilder,
        DoubleColumnBuilder {
    private final int widthBytes;
    int rowCount;

    PrimitiveColumnBuilder(int widthBytes) {
        this.widthBytes = widthBytes;
    }

    @Override
    public final int rowCount() {
        return rowCount;
    }

    @Override
    public final void truncate(int rowCount) {
        this.rowCount = Math.min(this.rowCount, rowCount);
    }

    @Override
    public final void clear() {
        rowCount = 0;
    }

    @Override
    public final long sizeBytes() {
        return (long) widthBytes * rowCount;
    }
}
