package io.millrace.storage.table;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * What to read.
 *
 * @param columns  in the order of the blocks' fields; may be empty, for row counts alone
 * @param defaults for parts that are older than a column
 */
public record ReadRequest(List<TableColumn> columns, GranulePruner pruner, DefaultValues defaults) {
    public ReadRequest {
        columns = List.copyOf(columns);
    }

    public ReadRequest(List<TableColumn> columns) {
        this(columns, GranulePruner.NONE, DefaultValues.OF_TYPE);
    }

    Block read(PartReader from, int granule) {
        return blockOf(column -> read(from, column, granule), from.manifest().granuleRows(granule));
    }

    /** @param rows places in the granule, ascending */
    Block readRows(PartReader from, int granule, int[] rows) {
        return blockOf(column -> {
            Column values = readRows(from, column, granule, rows);
            return column.type().shape() instanceof Shape.OfBytes ? ColumnShapes.flat(values) : values;
        }, rows.length);
    }

    private Block blockOf(Function<TableColumn, Column> read, int rowCount) {
        List<Field> fields = new ArrayList<>(columns.size());
        List<Column> values = new ArrayList<>(columns.size());
        for (TableColumn column : columns) {
            fields.add(new Field(column.name(), column.type()));
            values.add(read.apply(column));
        }
        return new Block(new Schema(fields), values, rowCount);
    }

    /** Plain strings may keep the dictionary that they were written with. */
    Column readRows(PartReader from, TableColumn column, int granule, int[] rows) {
        if (rows.length == 0) {
            return column.type().newBuilder(0).build();
        }
        return column.isCurrentIn(from.manifest()) ? from.readRows(column.id(), granule, rows)
                : read(from, column, granule).gather(rows, rows.length);
    }

    /** One granule of a column, as the table defines it today. */
    Column read(PartReader from, TableColumn column, int granule) {
        ManifestColumn stored = from.manifest().column(column.id());
        if (stored == null) {
            return defaults.missing(column, from.manifest(), from.manifest().granuleRows(granule));
        }
        Column values = from.read(column.id(), granule);
        return column.isCurrentIn(from.manifest()) ? values
                : defaults.cast(column, from.manifest(), stored.type(), values);
    }
}
