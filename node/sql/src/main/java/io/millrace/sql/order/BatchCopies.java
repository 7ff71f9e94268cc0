package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;

/** Batches out of the rows of others. */
public final class BatchCopies {
    private BatchCopies() {}

    /** @param pieces at least one; a single one is returned as it is */
    public static Batch concat(List<Batch> pieces) {
        return pieces.size() == 1 ? pieces.getFirst() : concat(pieces.getFirst().layout(), pieces);
    }

    /** Only the columns of the layout. */
    public static Batch concat(Layout layout, List<Batch> pieces) {
        List<Column> columns = new ArrayList<>(layout.size());
        List<Column> parts = new ArrayList<>(pieces.size());
        for (Bound.Slot slot : layout.slots()) {
            parts.clear();
            pieces.forEach(piece -> parts.add(piece.column(slot.id())));
            columns.add(Columns.concat(slot.type(), parts));
        }
        return new Batch(layout, columns, Math.toIntExact(pieces.stream().mapToLong(Batch::rowCount).sum()));
    }

    /** For a few rows out of a large batch, so that they do not keep its dictionaries in memory. */
    public static Batch withOwnDictionaries(Batch few) {
        List<Column> columns = new ArrayList<>(few.layout().size());
        for (Bound.Slot slot : few.layout().slots()) {
            Column column = Columns.full(few.column(slot.id()));
            ColumnBuilder copy = slot.type().newBuilder(few.rowCount());
            for (int row = 0; row < few.rowCount(); row++) {
                copy.appendFrom(column, row);
            }
            columns.add(copy.build());
        }
        return new Batch(few.layout(), columns, few.rowCount());
    }

    /** The first row of each batch, with the columns of the layout. It shares no array with them. */
    static Batch firstRows(Layout layout, List<Batch> batches) {
        List<Column> columns = new ArrayList<>(layout.size());
        for (Bound.Slot slot : layout.slots()) {
            ColumnBuilder copy = slot.type().newBuilder(batches.size());
            batches.forEach(batch -> copy.appendFrom(Columns.full(batch.column(slot.id()).slice(0, 1)), 0));
            columns.add(copy.build());
        }
        return new Batch(layout, columns, batches.size());
    }
}
