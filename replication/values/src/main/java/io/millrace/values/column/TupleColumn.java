package io.millrace.values.column;

import java.util.List;

/** Tuples: a column for each element, all of the same row count and none a constant. */
public final class TupleColumn implements Column {
    private final List<Column> elements;
    private final int rowCount;

    /** {@code rowCount} is given because a tuple may have no elements. */
    public TupleColumn(List<? extends Column> elements, int rowCount) {
        this.elements = List.copyOf(elements);
        this.rowCount = rowCount;
        for (Column element : elements) {
            if (element.rowCount() != rowCount || element instanceof ConstColumn) {
                throw new IllegalArgumentException("rowCount=" + rowCount + " element=" + element.getClass()
                        .getSimpleName() + " of rowCount=" + element.rowCount());
            }
        }
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    public List<Column> elements() {
        return elements;
    }

    @Override
    public TupleColumn slice(int fromRow, int endRowExclusive) {
        return new TupleColumn(elements.stream().map(e -> e.slice(fromRow, endRowExclusive)).toList(),
                endRowExclusive - fromRow);
    }

    @Override
    public TupleColumn gather(int[] rows, int count) {
        return new TupleColumn(elements.stream().map(e -> e.gather(rows, count)).toList(), count);
    }

    @Override
    public long sizeBytes() {
        return elements.stream().mapToLong(Column::sizeBytes).sum();
    }
}
