package io.millrace.database.system;

import io.millrace.catalog.definer.Invoker;
import io.millrace.sql.access.Principal;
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
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A system table: columns by name and type text, rows made anew for each scan. Thread-safe if its row maker is. */
public final class RowTable implements TableSource {
    private final TableDefinition definition;
    private final Disclosure disclosure;
    private final List<Field> fields;
    private final Map<String, Integer> positions = new HashMap<>();
    private final BiConsumer<RowSink, Scan> rows;

    /** What a row maker may look at. */
    public record Scan(ScanRequest request, QueryContext context) {
        public Principal viewer() {
            return context.principal();
        }

        /** The value for a column {@code event_date}. */
        long dayOf(Instant time) {
            return LocalDate.ofInstant(time, context.serverZone()).toEpochDay();
        }
    }

    /**
     * @param columns lines of {@code name Type}, or {@code name Type ALIAS column} at the end
     * @param rows adds every row, also those that the disclosure hides
     */
    public RowTable(String name, Disclosure disclosure, String columns, BiConsumer<RowSink, Scan> rows) {
        List<ColumnDefinition> all = columns.strip().lines().map(RowTable::column).toList();
        this.fields = all.stream()
                .filter(ColumnDefinition::isStored)
                .map(column -> new Field(column.name(), column.type()))
                .toList();
        this.definition = new TableDefinition(SystemTables.DATABASE, name, new UUID(0, 0), "System" + camel(name), all,
                List.of(), List.of(), List.of(), null);
        this.rows = rows;
        this.disclosure = disclosure;
        fields.forEach(field -> positions.put(field.name(), positions.size()));
        disclosure.withheld().forEach(each -> each.columns().forEach(this::position));
    }

    private int position(String column) {
        return Objects.requireNonNull(positions.get(column), () -> definition.fullName() + " has no column " + column);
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
    public boolean isOpenToAll() {
        return disclosure.isOpen();
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Schema all = new Schema(fields);
        int[] wanted = request.columns().stream().mapToInt(all::indexOf).toArray();
        List<DataType> types = fields.stream().map(Field::type).toList();
        RowSink sink = new RowSink(types, wanted, values -> screen(values, context.principal()));
        Invoker.run(context.principal(), () -> rows.accept(sink, new Scan(request, context)));
        Schema schema = new Schema(Arrays.stream(wanted).mapToObj(fields::get).toList());
        Block block = new Block(schema, sink.build(), sink.rowCount());
        context.addRead(block.rowCount(), block.sizeBytes());
        return BlockStream.of(schema, List.of(block));
    }

    private boolean screen(@Nullable Object[] values, Principal viewer) {
        Disclosure.Row row = new Disclosure.Row() {
            @Override
            public String systemTable() {
                return definition.name();
            }

            @Override
            public String text(String column) {
                return String.valueOf(values[position(column)]);
            }
        };
        if (!disclosure.shows(viewer, row)) {
            return false;
        }
        for (Disclosure.Withheld each : disclosure.withheld()) {
            if (!each.unless().test(viewer, row)) {
                each.columns().forEach(column -> values[position(column)] = RowSink.WITHHELD);
            }
        }
        return true;
    }
}
