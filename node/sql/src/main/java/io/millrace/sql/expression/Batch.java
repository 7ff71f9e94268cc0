package io.millrace.sql.expression;

import io.millrace.values.column.Column;
import java.util.List;

/** Rows between operators: a column per slot. Immutable. */
public record Batch(Layout layout, List<Column> columns, int rowCount) {
    public Batch {
        columns = List.copyOf(columns);
        if (columns.size() != layout.size()) {
            throw new IllegalArgumentException("columns=" + columns.size() + " slots=" + layout.size());
        }
    }

    public Column column(int slot) {
        return columns.get(layout.positionOf(slot));
    }

    /** Heap bytes of the columns, roughly. */
    public long sizeBytes() {
        long bytes = 0;
        for (Column column : columns) {
            bytes += column.sizeBytes();
        }
        return bytes;
    }

    public static long sizeOf(List<Batch> batches) {
        return batches.stream().mapToLong(Batch::sizeBytes).sum();
    }

    public Batch gather(int[] rows, int count) {
        return new Batch(layout, columns.stream().map(c -> c.gather(rows, count)).toList(), count);
    }

    /** A view; shares arrays. */
    public Batch slice(int fromRow, int endRowExclusive) {
        return new Batch(layout, columns.stream().map(c -> c.slice(fromRow, endRowExclusive)).toList(), endRowExclusive
                - fromRow);
    }
}
