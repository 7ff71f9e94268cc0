package io.millrace.database.statement.show;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.ShownCodecs;
import io.millrace.database.system.TypedRows;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** DESCRIBE of a table, a table function or a query. */
public record DescribeTable(CatalogHolder catalog, TableResolver tables) implements StatementTask<Statement.Describe> {
    /** The last is shown only with the subcolumns. */
    private static final List<String> COLUMNS = List.of("name String", "type String", "default_type String",
            "default_expression String", "comment String", "codec_expression String", "ttl_expression String",
            "is_subcolumn UInt8");

    @Override
    public QueryResult run(Statement.Describe statement, StatementCall call) {
        QueryContext context = call.context();
        boolean withSubcolumns = context.settings().get(QuerySettings.DESCRIBE_INCLUDE_SUBCOLUMNS);
        List<Described> columns = switch (statement.source()) {
            case FromItem.Table t -> context.temporaryTable(t.name())
                    .map(table -> ofColumns(table.definition(), Optional.empty()))
                    .orElseGet(() -> ofTable(t.name().inDatabase(context.currentDatabase()), context));
            case FromItem.QuerySource q -> ofSchema(SelectExecutor.describe(q.query(), context, tables));
            default -> ofSchema(SelectExecutor.describe(Query.Select.allOf(statement.source()), context, tables));
        };
        boolean isPretty = context.settings().get(QuerySettings.PRINT_PRETTY_TYPE_NAMES);
        List<List<Object>> rows = new ArrayList<>();
        columns.forEach(column -> rows.add(column.row(isPretty, false)));
        if (withSubcolumns) {
            columns.stream().flatMap(Described::subcolumns).forEach(part -> rows.add(part.row(isPretty, true)));
        }
        Block all = TypedRows.block(COLUMNS, rows);
        List<Field> shown = all.schema().fields().subList(0, COLUMNS.size() - (withSubcolumns ? 0 : 1));
        return call.rows(SmallRows.pick(all, new Schema(shown)));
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

        List<Object> row(boolean isPretty, boolean isSubcolumn) {
            String typeText = isPretty ? declaredType.prettyText(0) : declaredType.text();
            return List.of(name, typeText, kind, expression, comment, codecs, ttl, isSubcolumn);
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

    private static List<Described> ofSchema(Schema schema) {
        return schema.fields()
                .stream()
                .map(f -> new Described(f.name(), f.type(), f.declaredType(), "", "", "", "", ""))
                .toList();
    }
}
