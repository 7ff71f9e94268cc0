package io.millrace.database.statement.show;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.ShownCodecs;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** DESCRIBE of a table, a table function or a query. */
public record DescribeTable(CatalogHolder catalog, TableResolver tables) implements StatementTask<Statement.Describe> {
    @Override
    public QueryResult run(Statement.Describe statement, StatementCall call) {
        QueryContext context = call.context();
        boolean withSubcolumns = context.settings().get(QuerySettings.DESCRIBE_INCLUDE_SUBCOLUMNS);
        List<Described> columns = switch (statement.source()) {
            case FromItem.Table t -> context.temporaryTable(t.name())
                    .map(table -> ofColumns(table.definition(), Optional.empty()))
                    .orElseGet(() -> ofTable(t.name().inDatabase(context.currentDatabase()), context));
            case FromItem.QuerySource q -> ofSchema(SelectExecutor.describe(q.query(), context, tables));
            default -> ofSchema(SelectExecutor.describe(SmallRows.selectAll(statement.source()), context, tables));
        };
        List<List<String>> rows = Stream
                .concat(columns.stream(),
                        withSubcolumns ? columns.stream().flatMap(Described::subcolumns) : Stream.<Described> empty())
                .map(c -> List.of(c.name(), typeText(c.declaredType(), context), c.kind(), c.expression(), c.comment(),
                        c.codecs(), c.ttl()))
                .toList();
        Block texts = TextRows.block(
                List.of("name", "type", "default_type", "default_expression", "comment", "codec_expression",
                        "ttl_expression"),
                rows);
        return call.rows(withSubcolumns ? withSubcolumnFlag(texts, columns.size()) : texts);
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

    private List<Described> ofTable(QualifiedName name, QueryContext context) {
        tables.requireDatabase(Objects.requireNonNull(name.database()));
        TableSource source = new TableOpener(tables, context.principal()).find(name)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " does not exist"));
        TableDefinition definition = source.definition();
        Optional<TableEntry> entry = catalog.catalog().attached(name);
        if (entry.isPresent() && definition.columns().isEmpty() && entry.get().target().isPresent()) {
            List<Described> ofTarget = ofTable(entry.get().target().get(), context);
            List<String> own = source.viewColumns();
            return own.isEmpty() ? ofTarget
                    : own.stream().flatMap(each -> ofTarget.stream().filter(c -> c.name().equals(each))).toList();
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

    private static Block withSubcolumnFlag(Block texts, int firstSubcolumn) {
        List<Field> fields = new ArrayList<>(texts.schema().fields());
        fields.add(new Field("is_subcolumn", NumberType.UINT8));
        byte[] flags = new byte[texts.rowCount()];
        Arrays.fill(flags, firstSubcolumn, flags.length, (byte) 1);
        List<Column> columns = new ArrayList<>(texts.columns());
        columns.add(new ByteColumn(flags, 0, flags.length));
        return new Block(new Schema(fields), columns, flags.length);
    }
}
