package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartFact;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The columns of a scan: stored ones, and the virtual columns {@code _part} and {@code _partition_id}. Immutable. */
public final class ScannedColumns {
    static final DataType TEXT = new LowCardinalityType(StringType.STRING);
    private static final String PART = "_part";
    static final List<String> VIRTUAL = List.of(PART, "_partition_id");

    private final List<String> stored;
    private final Schema schema;

    ScannedColumns(TableLayout layout, List<String> wanted) {
        Schema all = layout.schema();
        this.stored = wanted.stream().filter(name -> all.indexOf(name) >= 0).toList();
        this.schema = new Schema(wanted.stream()
                .map(name -> all.indexOf(name) >= 0 ? all.field(name) : new Field(name, TEXT))
                .toList());
    }

    /** Only for scans: a materialized view gets its rows before they are in a part. */
    public static TableDefinition withVirtual(TableDefinition table) {
        return Definitions.withVirtual(table, VIRTUAL.stream().map(name -> new Field(name, TEXT)).toList());
    }

    List<String> stored() {
        return stored;
    }

    Schema schema() {
        return schema;
    }

    /** Adds the virtual columns to a block of the stored ones. */
    Block complete(Block rows, PartFact part) {
        if (stored.size() == schema.size()) {
            return rows;
        }
        List<Column> columns = new ArrayList<>();
        for (Field field : schema.fields()) {
            String name = field.name();
            columns.add(stored.contains(name) ? rows.column(name)
                    : virtual(name, part, rows.rowCount()));
        }
        return new Block(schema, columns, rows.rowCount());
    }

    static Column virtual(String name, PartFact part, int rowCount) {
        byte[] bytes = (name.equals(PART) ? part.name() : part.tablePartition()).getBytes(StandardCharsets.UTF_8);
        DictionaryColumnBuilder value = (DictionaryColumnBuilder) TEXT.newBuilder(1);
        value.append(bytes, 0, bytes.length);
        return value.build().gather(new int[rowCount], rowCount);
    }
}
