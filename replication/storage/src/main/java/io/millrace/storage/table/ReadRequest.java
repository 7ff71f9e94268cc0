package io.millrace.storage.table;

import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;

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
        List<Field> fields = new ArrayList<>(columns.size());
        List<Column> values = new ArrayList<>(columns.size());
        for (TableColumn column : columns) {
            fields.add(new Field(column.name(), column.type()));
            values.add(read(from, column, granule));
        }
        return new Block(new Schema(fields), values, from.manifest().granuleRows(granule));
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
