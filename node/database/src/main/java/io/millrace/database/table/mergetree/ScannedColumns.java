package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartFact;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The columns of a scan: stored ones, and the virtual columns that tell where a row is stored. Immutable. */
public final class ScannedColumns {
    static final DataType TEXT = new LowCardinalityType(StringType.STRING);
    private static final String PART = "_part";
    /** The virtual columns that are texts, with one value in a part. */
    static final List<String> VIRTUAL = List.of(PART, "_partition_id");
    private static final String BLOCK_NUMBER = "_block_number";
    /** The virtual columns that are numbers. Parts do not remember their inserts, so a part is its own block, and both offsets are the same. */
    private static final List<String> POSITIONS = List.of("_part_offset", BLOCK_NUMBER, "_block_offset");

    private final List<String> stored;
    private final Schema schema;

    ScannedColumns(TableLayout layout, List<String> wanted) {
        Schema all = layout.schema();
        this.stored = wanted.stream().filter(name -> all.indexOf(name) >= 0).toList();
        this.schema = new Schema(wanted.stream()
                .map(name -> all.indexOf(name) >= 0 ? all.field(name) : virtualField(name))
                .toList());
    }

    /** Only for scans: a materialized view gets its rows before they are in a part. */
    public static TableDefinition withVirtual(TableDefinition table) {
        return Definitions.withVirtual(table,
                Stream.concat(VIRTUAL.stream(), POSITIONS.stream()).map(ScannedColumns::virtualField).toList());
    }

    private static Field virtualField(String name) {
        return new Field(name, POSITIONS.contains(name) ? NumberType.UINT64 : TEXT);
    }

    List<String> stored() {
        return stored;
    }

    Schema schema() {
        return schema;
    }

    /** Adds the virtual columns to rows of the stored ones. */
    Block complete(GranuleSlice slice, PartFact part) {
        Block rows = slice.rows();
        if (stored.size() == schema.size()) {
            return rows;
        }
        List<Column> columns = new ArrayList<>();
        for (Field field : schema.fields()) {
            String name = field.name();
            columns.add(stored.contains(name) ? rows.column(name)
                    : POSITIONS.contains(name) ? position(name, slice, part) : virtual(name, part, rows.rowCount()));
        }
        return new Block(schema, columns, rows.rowCount());
    }

    /**
    * The number of a block is taken from the random id of its part. Every merge and mutation makes a part with a new id, so a number and an
    * offset that were handed out never come to mean another row, in any shard. The block numbers in a part's name would.
    */
    private static Column position(String name, GranuleSlice slice, PartFact part) {
        long[] values = new long[slice.rows().rowCount()];
        long blockNumber = (part.partId().high() ^ part.partId().low()) & Long.MAX_VALUE;
        Arrays.setAll(values, name.equals(BLOCK_NUMBER) ? _ -> blockNumber : slice::offsetInPart);
        return new LongColumn(values, 0, values.length);
    }

    static Column virtual(String name, PartFact part, int rowCount) {
        byte[] bytes = (name.equals(PART) ? part.name() : part.tablePartition()).getBytes(StandardCharsets.UTF_8);
        DictionaryColumnBuilder value = (DictionaryColumnBuilder) TEXT.newBuilder(1);
        value.append(bytes, 0, bytes.length);
        return value.build().gather(new int[rowCount], rowCount);
    }
}
