package io.millrace.database.statement;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.system.ShownCodecs;
import io.millrace.database.system.ShownStatements;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** SHOW CREATE, DESCRIBE and EXISTS. Stateless; any thread. */
final class Shows {
    private final CatalogHolder catalog;
    private final LiveTables tables;

    /** Rows of an answer. */
    record Answer(BlockStream stream) {}

    Shows(CatalogHolder catalog, LiveTables tables) {
        this.catalog = catalog;
        this.tables = tables;
    }

    Answer create(Statement.ShowCreate s, QueryContext context) {
        Catalog now = catalog.catalog();
        if (s.kind() == Statement.EntityKind.DATABASE) {
            String name = s.name().name();
            boolean isStandard = SystemTables.STANDARD_DATABASES.contains(name) && now.database(name).isEmpty();
            if (!tables.databaseExists(name)) {
                now.requireDatabase(name);
            }
            String engine = name.equals(SystemTables.DATABASE) ? "Atomic" : isStandard ? "Memory" : "Replicated";
            return texts(List.of("statement"),
                    List.of(List.of("CREATE DATABASE " + SqlText.identifier(name) + "\nENGINE = " + engine)));
        }
        Optional<TableEntry> temporary = TemporaryTable.find(s.name(), context).flatMap(TemporaryTable::entry);
        if (temporary.isPresent()) {
            return texts(List.of("statement"), List.of(List.of(ShownStatements.temporaryText(temporary.get()))));
        }
        QualifiedName name = s.name().inDatabase(context.currentDatabase());
        Optional<TableSource> builtIn = tables.names().builtIn(name);
        if (builtIn.isPresent()) {
            return texts(List.of("statement"), List.of(List.of(ShownStatements.builtIn(builtIn.get()))));
        }
        TableEntry table = now.attached(name).orElseGet(() -> now.require(name));
        return texts(List.of("statement"), List.of(List.of(new ShownStatements(now, tables::viewColumns).text(table))));
    }

    Answer describe(Statement.Describe s, QueryContext context) {
        boolean withSubcolumns = context.settings().get(QuerySettings.DESCRIBE_INCLUDE_SUBCOLUMNS);
        List<Described> columns = switch (s.source()) {
            case FromItem.Table t -> context.temporaryTable(t.name())
                    .map(table -> ofColumns(table.definition(), Optional.empty()))
                    .orElseGet(() -> ofTable(t.name().inDatabase(context.currentDatabase()), context));
            case FromItem.QuerySource q -> ofSchema(SelectExecutor.describe(q.query(), context, tables));
            default -> ofSchema(SelectExecutor.describe(all(s.source()), context, tables));
        };
        List<List<String>> rows = Stream
                .concat(columns.stream(),
                        withSubcolumns ? columns.stream().flatMap(Described::subcolumns) : Stream.<Described> empty())
                .map(c -> List.of(c.name(), typeText(c.declaredType(), context), c.kind(), c.expression(), c.comment(),
                        c.codecs(), c.ttl()))
                .toList();
        Answer answer = texts(
                List.of("name", "type", "default_type", "default_expression", "comment", "codec_expression",
                        "ttl_expression"),
                rows);
        return withSubcolumns ? withSubcolumnFlag(answer, columns.size()) : answer;
    }

    /** A row of DESCRIBE. */
    private record Described(String name, DataType type, DataType declaredType, String kind, String expression,
            String comment, String codecs, String ttl) {
        Stream<Described> subcolumns() {
            return Subcolumn.paths(type).stream().map(path -> {
                DataType part = Objects.requireNonNull(Subcolumn.find(type, path)).type();
                return new Described(name + "." + path, part, part, "", "", comment, codecs, ttl);
            });
        }
    }

    private static Query all(FromItem from) {
        return new Query.Select(List.of(), false, List.of(new Expression.Asterisk(List.of(), List.of())), from, null,
                null, null,
                null, List.of(), null, null, null, List.of());
    }

    private List<Described> ofTable(QualifiedName name, QueryContext context) {
        String database = name.database() == null ? context.currentDatabase() : name.database();
        if (!tables.databaseExists(database)) {
            throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + database + " does not exist");
        }
        TableDefinition definition = tables.table(database, name.name())
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " does not exist"))
                .definition();
        Optional<TableEntry> entry = catalog.catalog().attached(QualifiedName.of(database, name.name()));
        if (entry.isPresent() && definition.columns().isEmpty() && entry.get().target().isPresent()) {
            return ofTable(entry.get().target().get(), context);
        }
        return ofColumns(definition, entry);
    }

    private static List<Described> ofColumns(TableDefinition definition, Optional<TableEntry> entry) {
        List<Described> rows = new ArrayList<>();
        for (ColumnDefinition c : definition.columns()) {
            boolean isPlain = c.kind() == ColumnDefinition.Kind.PLAIN;
            rows.add(new Described(c.name(), c.type(), c.declaredType(), isPlain ? "" : c.kind().name(),
                    c.expression() == null ? "" : SqlText.format(c.expression()), c.comment(),
                    entry.flatMap(table -> table.column(c.name())).map(ShownCodecs::listed).orElse(""),
                    entry.flatMap(table -> table.column(c.name()))
                            .map(column -> column.written().ttl())
                            .map(SqlText::format)
                            .orElse("")));
        }
        return rows;
    }

    private static String typeText(DataType type, QueryContext context) {
        return context.settings().get(QuerySettings.PRINT_PRETTY_TYPE_NAMES) ? type.prettyText(0) : type.text();
    }

    private static List<Described> ofSchema(Schema schema) {
        return schema.fields()
                .stream()
                .map(f -> new Described(f.name(), f.type(), f.declaredType(), "", "", "", "", ""))
                .toList();
    }

    Answer exists(Statement.Exists s, QueryContext context) {
        boolean isThere = switch (s.kind()) {
            case DATABASE -> tables.databaseExists(s.name().name());
            case DICTIONARY -> catalog.catalog()
                    .attached(s.name().inDatabase(context.currentDatabase()))
                    .filter(table -> table.kind() == TableKind.DICTIONARY)
                    .isPresent();
            case TABLE, VIEW -> {
                QualifiedName name = s.name().inDatabase(context.currentDatabase());

                Optional<TableEntry> entry = catalog.catalog().attached(name);
                yield s.temporary() ? context.temporaryTable(s.name()).isPresent()
                        : (tables.names().builtIn(name).isPresent() || entry.isPresent()
                                && (s.kind() == Statement.EntityKind.TABLE || entry.get().kind().isView()));
            }
        };
        ByteColumnBuilder result = new ByteColumnBuilder(1);
        result.append((byte) (isThere ? 1 : 0));
        Schema schema = new Schema(List.of(new Field("result", NumberType.UINT8)));
        return new Answer(BlockStream.of(schema, List.of(new Block(schema, List.of(result.build()), 1))));
    }

    private static Answer withSubcolumnFlag(Answer texts, int firstSubcolumn) {
        List<Field> fields = new ArrayList<>(texts.stream().schema().fields());
        fields.add(new Field("is_subcolumn", NumberType.UINT8));
        Schema schema = new Schema(fields);
        Block block = texts.stream().next();
        if (block == null) {
            return new Answer(BlockStream.of(schema, List.of()));
        }
        byte[] flags = new byte[block.rowCount()];
        Arrays.fill(flags, firstSubcolumn, flags.length, (byte) 1);
        var columns = new ArrayList<>(block.columns());
        columns.add(new ByteColumn(flags, 0, flags.length));
        return new Answer(BlockStream.of(schema, List.of(new Block(schema, columns, flags.length))));
    }

    static Answer texts(List<String> names, List<List<String>> rows) {
        List<StringColumnBuilder> columns = names.stream().map(n -> new StringColumnBuilder(rows.size())).toList();
        for (List<String> row : rows) {
            for (int i = 0; i < names.size(); i++) {
                columns.get(i).append(row.get(i));
            }
        }
        Schema schema = new Schema(names.stream().map(n -> new Field(n, StringType.STRING)).toList());
        return new Answer(BlockStream.of(schema,
                List.of(new Block(schema, List.copyOf(columns.stream().map(StringColumnBuilder::build).toList()),
                        rows.size()))));
    }

}
