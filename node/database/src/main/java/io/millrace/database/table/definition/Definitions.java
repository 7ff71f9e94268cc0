package io.millrace.database.table.definition;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts catalog entries to the definitions of the SQL engine. Pure. */
public final class Definitions {
    private Definitions() {}

    public static TableDefinition of(TableEntry table, List<Field> virtualColumns, List<Expression> sortingKey,
            List<Expression> primaryKey, List<Expression> partitionKey) {
        @Nullable
        Expression partition = switch (partitionKey.size()) {
            case 0 -> null;
            case 1 -> partitionKey.getFirst();
            default -> new Expression.TupleExpression(partitionKey);
        };
        return new TableDefinition(table.database(), table.name().name(), table.uuid(), table.engineName(),
                columns(table),
                // A column of the table's own goes first.
                virtualColumns.stream().filter(v -> table.column(v.name()).isEmpty()).toList(), sortingKey, primaryKey,
                partition);
    }

    public static TableDefinition of(TableEntry table, List<Field> virtualColumns) {
        return of(table, virtualColumns, List.of(), List.of(), List.of());
    }

    /** The table with further virtual columns. A column of its own hides the virtual one with its name. */
    public static TableDefinition withVirtual(TableDefinition table, List<Field> more) {
        Stream<Field> added = more.stream().filter(field -> table.column(field.name()).isEmpty());
        List<Field> virtual = Stream.concat(table.virtualColumns().stream(), added).distinct().toList();
        return new TableDefinition(table.database(), table.name(), table.uuid(), table.engine(), table.columns(),
                virtual, table.sortingKey(), table.primaryKey(), table.partitionKey());
    }

    /** With the types as they were declared, which formats need. */
    public static Schema declaredSchema(List<ColumnDefinition> columns) {
        return new Schema(columns.stream().map(c -> new Field(c.name(), c.declaredType())).toList());
    }

    /** The columns as they would be written in CREATE TABLE. */
    public static List<DdlStatement.ColumnDefinition> written(Schema columns) {
        return columns.fields()
                .stream()
                .map(f -> DdlStatement.ColumnDefinition.of(f.name(), SqlParser.parseType(f.declaredType().text())))
                .toList();
    }

    private static List<ColumnDefinition> columns(TableEntry table) {
        AliasColumns aliases = new AliasColumns(table);
        return table.columns().stream().map(column -> column(column, aliases.expressionOf(column))).toList();
    }

    private static ColumnDefinition column(CatalogColumn column, @Nullable Expression expression) {
        DdlStatement.ColumnDefinition written = column.written();
        ColumnDefinition.Kind kind = switch (written.defaultKind()) {
            case null -> ColumnDefinition.Kind.PLAIN;
            case DEFAULT -> ColumnDefinition.Kind.DEFAULT;
            case MATERIALIZED -> ColumnDefinition.Kind.MATERIALIZED;
            case ALIAS -> ColumnDefinition.Kind.ALIAS;
            case EPHEMERAL -> ColumnDefinition.Kind.EPHEMERAL;
        };
        String comment = written.comment() == null ? "" : written.comment();
        return new ColumnDefinition(column.name(), column.declaredType(), kind, expression, comment);
    }

    /** @throws UserException when a default or an alias cannot be computed */
    public static void checkColumns(TableDefinition definition, ServerDefaults server) {
        new TargetColumns(definition, server.zone(), server.contexts())
                .complete(new Block(new Schema(List.of()), List.of(), 0), null);
        for (ColumnDefinition column : definition.columns()) {
            if (column.kind() == ColumnDefinition.Kind.ALIAS && column.expression() != null) {
                Schema all = declaredSchema(definition.columns()
                        .stream()
                        .filter(c -> c.kind() != ColumnDefinition.Kind.ALIAS)
                        .toList());
                CompiledExpressions.compileWithDictionaries(List.of(column.expression()), List.of(column.type()), all,
                        server.contexts());
            }
        }
    }
}
