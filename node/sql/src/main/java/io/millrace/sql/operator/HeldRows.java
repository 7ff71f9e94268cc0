package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;

/** All rows of an operator's input, counted while they come. Owned by the thread that runs the query. */
final class HeldRows {
    private final Layout layout;
    private final Allowance allowance;
    private final List<List<Column>> columns = new ArrayList<>();
    private int rowCount;
    private long sizeBytes;

    HeldRows(Layout layout, Allowance allowance) {
        this.layout = layout;
        this.allowance = allowance;
        layout.slots().forEach(slot -> columns.add(new ArrayList<>()));
    }

    int rowCount() {
        return rowCount;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void add(Batch batch) {
        rowCount = Math.addExact(rowCount, batch.rowCount());
        for (int c = 0; c < columns.size(); c++) {
            Column column = batch.columns().get(c);
            hold(column.sizeBytes());
            columns.get(c).add(column);
        }
    }

    /** For a few rows out of a large batch: they do not keep its dictionaries in memory. */
    void addFew(Batch batch) {
        List<Column> copies = new ArrayList<>();
        for (Bound.Slot slot : layout.slots()) {
            Column column = Columns.full(batch.column(slot.id()));
            ColumnBuilder copy = slot.type().newBuilder(batch.rowCount());
            for (int row = 0; row < batch.rowCount(); row++) {
                copy.appendFrom(column, row);
            }
            copies.add(copy.build());
        }
        add(new Batch(layout, copies, batch.rowCount()));
    }

    private void hold(long bytes) {
        allowance.hold(bytes);
        sizeBytes += bytes;
    }

    /** The rows in one batch, which is all that is held from now on. */
    Batch join() {
        List<Column> joined = new ArrayList<>();
        for (int c = 0; c < columns.size(); c++) {
            List<Column> pieces = columns.get(c);
            var type = layout.slots().get(c).type();
            if (pieces.size() != 1) {
                long before = pieces.stream().mapToLong(Column::sizeBytes).sum();
                Column whole = Allowance.leaving(column -> 0, () -> pieces.isEmpty()
                        ? type.newBuilder(0).build()
                        : Columns.concat(type, pieces));
                // The pieces go before the next column is joined, so that never all rows are there twice.
                pieces.clear();
                pieces.add(whole);
                hold(whole.sizeBytes() - before);
            }
            joined.add(pieces.getFirst());
        }
        return new Batch(layout, joined, rowCount);
    }

    void clear() {
        columns.forEach(List::clear);
        rowCount = 0;
        hold(-sizeBytes);
    }
}
