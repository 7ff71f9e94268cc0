package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import java.util.ArrayList;
import java.util.List;

/**
 * What it takes to sort or join rows, in bytes. Unlike the size in memory, it shrinks with the rows of a slice: a shared dictionary counts only
 * in part, and a constant for each row.
 */
public final class RowWeight {
    /** For the arrays of the work, so that narrow rows do not come in millions. */
    private static final long BYTES_PER_ROW = 16;

    private RowWeight() {}

    public static long of(Batch batch) {
        return BYTES_PER_ROW * batch.rowCount() + of(batch.columns(), false);
    }

    /** The bytes of the values alone, whatever the dictionaries that they happen to have. It looks at every code. */
    public static long exactBytes(List<Column> columns) {
        return of(columns, true);
    }

    static long exact(Batch batch) {
        return BYTES_PER_ROW * batch.rowCount() + exactBytes(batch.columns());
    }

    private static long of(List<Column> columns, boolean isExact) {
        long bytes = 0;
        for (Column column : columns) {
            bytes += of(column, isExact);
        }
        return bytes;
    }

    private static long of(Column column, boolean isExact) {
        long count = column.rowCount();
        return count == 0 ? 0 : switch (column) {
            case ConstColumn c -> count * of(c.single(), isExact);
            case DictionaryColumn d -> Integer.BYTES * count + (isExact ? stringBytes(d)
                    : d.dictionary().sizeBytes() * count / Math.max(count, d.dictionary().rowCount()));
            case ArrayColumn a ->
                Integer.BYTES * count + of(a.elements().slice(a.startAt(0), a.endAt(a.rowCount() - 1)), isExact);
            case NullableColumn n -> count + of(n.values(), isExact);
            case TupleColumn t -> of(t.elements(), isExact);
            default -> column.sizeBytes();
        };
    }

    private static long stringBytes(DictionaryColumn column) {
        long bytes = 0;
        if (column.dictionary() instanceof StringColumn entries) {
            for (int row = 0; row < column.rowCount(); row++) {
                bytes += entries.lengthAt(column.codeAt(row));
            }
        }
        return bytes;
    }

    /** Slices of at most this weight, or of one row. */
    public static List<Batch> slices(Batch batch, long most) {
        List<Batch> slices = new ArrayList<>();
        addSlices(batch, most, slices);
        return slices;
    }

    private static void addSlices(Batch batch, long most, List<Batch> slices) {
        long rowCount = batch.rowCount();
        long weight = of(batch);
        if (weight <= most || rowCount == 1) {
            slices.add(batch);
            return;
        }
        // Slightly more slices than the minimum, so that few need to be cut again.
        long count = Math.min(rowCount, weight / most * 9 / 8 + 1);
        for (long i = 0; i < count; i++) {
            addSlices(batch.slice((int) (rowCount * i / count), (int) (rowCount * (i + 1) / count)), most, slices);
        }
    }
}
