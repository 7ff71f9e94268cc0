package io.millrace.database.table.ttl;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.mergetree.CodecClause;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.MergeTreeRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the TTL clauses of a table and makes actions of them. Used by one thread, once. */
final class TtlCompiler {

    private final TableEntry table;
    private final MergeTreeDefinition meaning;
    private final Schema schema;
    private final Supplier<QueryContext> contexts;

    TtlCompiler(TableEntry table, MergeTreeDefinition meaning, Supplier<QueryContext> contexts) {
        this.table = table;
        this.meaning = meaning;
        this.schema = meaning.layout().schema();
        this.contexts = contexts;
    }

    /** In the order in which ClickHouse applies them: deletions, groupings, columns. */
    List<TtlAction> actions() {
        List<DdlStatement.TtlElement> rules = table.storage()
                .ttl()
                .stream()
                .filter(rule -> rule.destination() == null)
                .toList();
        if (rules.stream().filter(rule -> rule.where() == null && rule.groupBy().isEmpty()).count() > 1) {
            throw new UserException(ErrorCode.BAD_TTL_EXPRESSION,
                    "Table " + table.name() + " can have only one TTL that deletes without WHERE");
        }
        List<TtlAction> actions = new ArrayList<>();
        rules.stream()
                .filter(rule -> rule.groupBy().isEmpty())
                .forEach(rule -> actions.add(new RowDeletion(expiry(rule.expression(), rule.where()))));
        rules.stream().filter(rule -> !rule.groupBy().isEmpty()).forEach(rule -> actions.add(grouping(rule)));
        for (CatalogColumn column : table.columns()) {
            Expression ttl = column.written().ttl();
            if (ttl != null) {
                actions.add(reset(column, ttl));
            }
        }
        return actions;
    }

    /** Also checks the expressions of moves. */
    List<TableTtl.Recompressing> recompressions() {
        List<TableTtl.Recompressing> found = new ArrayList<>();
        for (DdlStatement.TtlElement rule : table.storage().ttl()) {
            Expiry expiry = expiry(rule.expression(), null);
            if (rule.destination() instanceof DdlStatement.TtlDestination.Recompress(List<Expression> codecs)) {
                found.add(new TableTtl.Recompressing(new TableTtl(expiry), CodecClause.meaning(codecs)));
            }
        }
        return found;
    }

    private Expiry expiry(Expression time, @Nullable Expression where) {
        return new Expiry(time, where, meaning.layout(), contexts);
    }

    private ColumnReset reset(CatalogColumn column, Expression ttl) {
        if (keyColumns().contains(column.name())) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN, "Key column " + column.name() + " cannot have a TTL");
        }
        if (column.name().contains(".") && column.type() instanceof ArrayType) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A TTL of nested column " + column.name()
                    + " is not supported: its arrays must keep their lengths");
        }
        Expression value = new AliasColumns(table).expressionOf(column);
        if (value != null) {
            Expiry.requireDeterministic(value);
        }
        return new ColumnReset(expiry(ttl, null), stored(column.name()),
                value == null ? null
                        : CompiledExpressions.compile(List.of(value), List.of(column.type()), schema, contexts));
    }

    private RowGrouping grouping(DdlStatement.TtlElement rule) {
        if (Collections.indexOfSubList(meaning.primaryKey(), rule.groupBy()) != 0) {
            throw new UserException(ErrorCode.BAD_TTL_EXPRESSION,
                    "GROUP BY in the TTL of " + table.name() + " must be a prefix of the primary key");
        }
        Set<String> keys = keyColumns();
        Map<String, Expression> values = new LinkedHashMap<>();
        for (AlterAction.Assignment assignment : rule.assignments()) {
            Expression column = Expression.Identifier.of(assignment.column());
            if (rule.groupBy().contains(column) || meaning.partitionKey().contains(column)) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "SET of key column " + assignment.column()
                        + " in a TTL is not supported: it is an element of GROUP BY or PARTITION BY");
            }
            if (values.put(assignment.column(), assignment.value()) != null) {
                throw new UserException(ErrorCode.BAD_TTL_EXPRESSION,
                        "Column " + assignment.column() + " is set twice in a TTL");
            }
        }
        // Other columns get any(), which differs from the first row only in skipping NULL.
        schema.fields()
                .stream()
                .filter(field -> field.type().isNullable() && !keys.contains(field.name()))
                .forEach(field -> values.putIfAbsent(field.name(),
                        Expression.FunctionCall.of("any", Expression.Identifier.of(field.name()))));
        return new RowGrouping(expiry(rule.expression(), null),
                CompiledExpressions.compile(rule.groupBy(), schema, contexts),
                values.entrySet()
                        .stream()
                        .map(each -> new GroupAssignment(stored(each.getKey()), each.getValue(), schema, contexts))
                        .toList(),
                new KeyAssignment(values.keySet().stream().filter(keys::contains).map(this::stored).toList(),
                        new MergeTreeRows(meaning, contexts),
                        CompiledExpressions.compile(meaning.partitionKey(), schema, contexts)));
    }

    private Field stored(String column) {
        if (schema.indexOf(column) < 0) {
            throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                    "A TTL cannot change " + column + ": table " + table.name() + " stores no such column");
        }
        return schema.field(column);
    }

    private Set<String> keyColumns() {
        return CompiledExpressions
                .compile(Stream.concat(meaning.sortingKey().stream(), meaning.partitionKey().stream()).toList(), schema,
                        contexts)
                .requiredColumns();
    }
}
