package io.millrace.values.column;

import java.util.List;

/** Builds a {@link TupleColumn}. Append one value to each of {@link #elements()}, then {@link #endRow()}. */
public final class TupleColumnBuilder implements ColumnBuilder {
    private final List<ColumnBuilder> elements;
    private int rowCount;

    TupleColumnBuilder(List<ColumnBuilder> elements) {
        this.elements = elements;
    }

    public List<ColumnBuilder> elements() {
        return elements;
    }

    /** Says that each element has its value. */
    public void endRow() {
        rowCount++;
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public void appendDefault() {
        for (int i = 0; i < elements.size(); i++) {
            elements.get(i).appendDefault();
        }
        endRow();
    }

    @Override
    public void appendFrom(Column source, int row) {
        if (source instanceof ConstColumn c) {
            appendFrom(c.single(), 0);
            return;
        }
        TupleColumn t = (TupleColumn) source;
        for (int i = 0; i < elements.size(); i++) {
            elements.get(i).appendFrom(t.elements().get(i), row);
        }
        endRow();
    }

    @Override
    public void truncate(int rowCount) {
        // Elements of a row that was never ended go too.
        this.rowCount = Math.min(this.rowCount, rowCount);
        elements.forEach(e -> e.truncate(this.rowCount));
    }

    @Override
    public void clear() {
        rowCount = 0;
        elements.forEach(ColumnBuilder::clear);
    }

    @Override
    public long sizeBytes() {
        long bytes = 0;
        for (int i = 0; i < elements.size(); i++) {
            bytes += elements.get(i).sizeBytes();
        }
        return bytes;
    }

    @Override
    public TupleColumn build() {
        return new TupleColumn(elements.stream().map(ColumnBuilder::build).toList(), rowCount);
    }
}
