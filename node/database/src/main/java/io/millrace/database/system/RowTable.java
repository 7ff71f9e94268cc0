package io.millrace.database.system;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;

/** A system table: columns by name and type text, rows made anew for each scan. Thread-safe if its row maker is. */
final class RowTable implements TableSource {
    private final TableDefinition definition;
    private final List<Field> fields;
    private final BiConsumer<RowSink, Scan> rows;

    /** What a row maker may look at. */
    record Scan(ScanRequest request, QueryContext context) {}

    /**
     * @param columns lines of {@code name Type}, or {@code name Type ALIAS column} at the end
     * @param rows adds every row
     */
    RowTable(String name, String columns, BiConsumer<RowSink, Scan> rows) {
        List<ColumnDefinition> all = columns.strip().lines().map(RowTable::column).toList();
        this.fields = all.stream()
                .filter(ColumnDefinition::isStored)
                .map(column -> new Field(column.name(), column.type()))
                .toList();
        this.definition = new TableDefinition(SystemTables.DATABASE, name, new UUID(0, 0), "System" + camel(name), all,
                List.of(), List.of(), List.of(), null);
        this.rows = rows;
    }

    private static ColumnDefinition column(String line) {
        String[] nameAndRest = line.strip().split(" ", 2);
        String[] typeAndAlias = nameAndRest[1].split(" ALIAS ", 2);
        DataType type = DataTypes.parse(typeAndAlias[0]);
        return typeAndAlias.length == 1 ? ColumnDefinition.plain(nameAndRest[0], type)
                : new ColumnDefinition(nameAndRest[0], type, ColumnDefinition.Kind.ALIAS,
                        SqlParser.parseExpression(typeAndAlias[1]), "");
    }

    private static String camel(String name) {
        StringBuilder out = new StringBuilder();
        for (String word : name.split("_")) {
            out.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
        }
        return out.toString();
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Schema all = new Schema(fields);
        int[] wanted = request.columns().stream().mapToInt(all::indexOf).toArray();
        List<DataType> types = fields.stream().map(Field::type).toList();
        RowSink sink = new RowSink(types, wanted);
        rows.accept(sink, new Scan(request, context));
        Schema schema = new Schema(java.util.Arrays.stream(wanted).mapToObj(fields::get).toList());
        Block block = new Block(schema, sink.build(), sink.rowCount());
        context.addRead(block.rowCount(), block.sizeBytes());
        return BlockStream.of(schema, List.of(block));
    }
}
