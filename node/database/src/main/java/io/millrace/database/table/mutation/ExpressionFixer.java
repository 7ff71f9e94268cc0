package io.millrace.database.table.mutation;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rewrites the expressions of one mutation so that they need only stored columns and fixed tables. Owned by the statement's thread.
 *
 * @param mayLookUp whether calls of {@code dictGet} may stay
 */
record ExpressionFixer(TableEntry table, QueryContext context, TableResolver tables, FixedTables constants,
        SharedValues shared, boolean mayLookUp) {
    private static final SettingValues WHOLE_RESULT = SettingValues.DEFAULTS.with(QuerySettings.LIMIT, "0")
            .with(QuerySettings.OFFSET, "0")
            .with(QuerySettings.MAX_RESULT_ROWS, "0")
            .with(QuerySettings.MAX_RESULT_BYTES, "0")
            .with(QuerySettings.READ_OVERFLOW_MODE, "throw")
            .with(QuerySettings.READ_OVERFLOW_MODE_LEAF, "throw")
            .with(QuerySettings.TIMEOUT_OVERFLOW_MODE_LEAF, "throw")
            .with(QuerySettings.MAX_ROWS_IN_DISTINCT, "0")
            .with(QuerySettings.MAX_BYTES_IN_DISTINCT, "0")
            .with(QuerySettings.ADDITIONAL_TABLE_FILTERS, "");

    /** In memory. The log entry has a lower limit, on packed values. */
    private static final long MAX_SET_BYTES = 8 << 20;

    Expression fix(Expression expression) {
        return fix(expression, Set.of());
    }

    /** @param hidden parameters of the lambdas around it */
    private Expression fix(Expression expression, Set<String> hidden) {
        return switch (expression) {
            case Expression.Identifier name -> hidden.contains(name.parts().getFirst()) ? name : column(name, hidden);
            case Expression.FunctionCall call -> call(call, hidden);
            case Expression.Subquery _,Expression.QueryParameter _ -> value(expression);
            case Expression.Aliased a -> new Expression.Aliased(fix(a.expression(), hidden), a.alias());
            case Expression.Cast c -> new Expression.Cast(fix(c.value(), hidden), c.type());
            case Expression.ArrayExpression a -> new Expression.ArrayExpression(all(a.elements(), hidden));
            case Expression.TupleExpression t -> new Expression.TupleExpression(all(t.elements(), hidden));
            case Expression.Lambda l -> new Expression.Lambda(l.parameters(),
                    fix(l.body(), Stream.concat(hidden.stream(), l.parameters().stream()).collect(Collectors.toSet())));
            case Expression.WindowCall _ -> throw new UserException(ErrorCode.ILLEGAL_AGGREGATION,
                    "Window function " + SqlText.format(expression) + " is not allowed in a mutation");
            case Literal _ -> expression;
            case Expression.Asterisk _,Expression.ColumnsMatching _,Expression.ColumnsListed _ ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        SqlText.format(expression) + " is not supported in a mutation: name the columns");
        };
    }

    private List<Expression> all(List<Expression> expressions, Set<String> hidden) {
        return expressions.stream().map(each -> fix(each, hidden)).toList();
    }

    private Expression column(Expression.Identifier written, Set<String> hidden) {
        Optional<Expression> call = BareCalls.callOf(written).filter(_ -> !isColumn(written));
        if (call.isPresent()) {
            return fix(call.get());
        }
        Expression.Identifier name = unqualified(written);
        CatalogColumn alias = table.column(name.joined())
                .filter(each -> each.written().defaultKind() == DdlStatement.DefaultKind.ALIAS)
                .orElse(null);
        Expression fixed = alias == null ? name
                : SmallRows.cast(fix(Objects.requireNonNull(new AliasColumns(table).expressionOf(alias))),
                        alias.type());
        if (ExpressionTraits.parts(fixed)
                .anyMatch(part -> part instanceof Expression.Identifier inner
                        && hidden.contains(inner.parts().getFirst()))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A lambda parameter hides a column that " + written.joined() + " needs: rename the parameter");
        }
        return fixed;
    }

    private Expression.Identifier unqualified(Expression.Identifier name) {
        List<String> parts = name.parts();
        // The row policies of a view hold for its inner table, and their conditions may name the view.
        List<List<String>> qualifiers = Stream
                .concat(Stream.of(table.name()), context.rights().ownership().of(table.name()).alike().stream())
                .flatMap(each -> Stream.of(List.of(table.database(), each.name()), List.of(each.name())))
                .toList();
        for (List<String> qualifier : qualifiers) {
            if (!isColumn(name) && parts.size() > qualifier.size()
                    && parts.subList(0, qualifier.size()).equals(qualifier)) {
                return new Expression.Identifier(parts.subList(qualifier.size(), parts.size()));
            }
        }
        return name;
    }

    private boolean isColumn(Expression.Identifier name) {
        return table.column(name.joined()).or(() -> table.column(name.parts().getFirst())).isPresent();
    }

    private Expression call(Expression.FunctionCall call, Set<String> hidden) {
        if (mayLookUp && DictionaryCalls.isOne(call.name())) {
            List<Expression> arguments = new ArrayList<>(
                    all(call.arguments().subList(1, call.arguments().size()), hidden));
            arguments.addFirst(call.arguments().getFirst());
            return new Expression.FunctionCall(call.name(), call.parameters(), arguments);
        }
        if (Stream.of("dictGet", "dictHas", "joinGet").anyMatch(call.name()::startsWith)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, call.name()
                    + " is not supported in a mutation, because its table can change before the mutation ends. Use a subquery");
        }
        FunctionDefinition function = context.functions().find(call.name());
        if (call.name().equals("exists") || (function != null && function.has(Trait.PER_QUERY))) {
            return value(call);
        }
        if (ExpressionTraits.isMembership(call)) {
            Expression right = call.arguments().getLast().withoutAlias();
            if (right instanceof Expression.Subquery || (right instanceof Expression.Identifier name
                    && !hidden.contains(name.parts().getFirst()) && !isColumn(unqualified(name)))) {
                return Expression.FunctionCall.of(call.name(), fix(call.arguments().getFirst(), hidden),
                        constants.add(run("SELECT DISTINCT * FROM", right)));
            }
        }
        List<Expression> arguments = all(call.arguments(), hidden);
        return new Expression.FunctionCall(call.name(), all(call.parameters(), hidden),
                TextIndexDefinition.isFollowedBy(call) ? followingIndex(call, arguments, hidden) : arguments);
    }

    /** A search for tokens changes the rows that a SELECT finds with it, even if the text index is dropped before the mutation ends. */
    private List<Expression> followingIndex(Expression.FunctionCall call, List<Expression> fixed, Set<String> hidden) {
        return new TableOpener(tables, context.principal()).find(table.name())
                .stream()
                .flatMap(source -> source.textIndexes().stream())
                .filter(index -> index.expression().equals(fixed.getFirst().withoutAlias())
                        && Collections.disjoint(index.columns(), hidden))
                .findFirst()
                .map(index -> index.argumentsOf(call.name(), fixed.getFirst(), fixed.getLast(),
                        index.preprocessor() != null && isArray(call.arguments().getLast())))
                .orElse(fixed);
    }

    private boolean isArray(Expression value) {
        Query overTable = SmallRows.select(List.of(value), FromItem.Table.of(table.name()), null);
        return SelectExecutor.describe(overTable, context, tables).field(0).type() instanceof ArrayType;
    }

    private Expression value(Expression expression) {
        Block row = run("SELECT", expression);
        return constants.addValue(row.schema().field(0).type(), row.column(0));
    }

    private Block run(String select, Expression of) {
        Query query = ((Expression.Subquery) SqlParser.parseExpression("(" + select + " " + SqlText.format(of) + ")"))
                .query();
        return shared.resultOf(query, () -> compute(query, of));
    }

    private Block compute(Query query, Expression of) {
        try (SelectResult result = execute(query, of)) {
            List<Field> fields = IntStream.range(0, result.schema().size())
                    .mapToObj(i -> new Field("c" + i, result.schema().field(i).type()))
                    .toList();
            Schema schema = new Schema(fields);
            List<Block> blocks = new ArrayList<>();
            blocks.add(new Block(schema,
                    fields.stream().<Column> map(field -> field.type().newBuilder(0).build()).toList(), 0));
            long sizeBytes = 0;
            for (Block block = result.next(); block != null; block = result.next()) {
                blocks.add(new Block(schema, block.columns(), block.rowCount()));
                sizeBytes += block.sizeBytes();
                if (sizeBytes > MAX_SET_BYTES) {
                    throw new UserException(ErrorCode.TOO_BIG_AST, "Subquery " + SqlText.format(of)
                            + " gives too many values for one mutation. Split it into several statements");
                }
            }
            if (context.allowance().isTimeUp()) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "Timeout exceeded in subquery " + SqlText.format(of) + "; nothing was changed");
            }
            return Columns.concat(blocks);
        }
    }

    private SelectResult execute(Query query, Expression of) {
        try {
            // A set that was cut short would make NOT IN delete too much.
            return SelectExecutor.execute(query, context.withNodesSettings(WHOLE_RESULT), tables);
        } catch (UserException e) {
            if (e.code() == ErrorCode.UNKNOWN_IDENTIFIER && isCorrelated(of)) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "A correlated subquery is not supported in a mutation: "
                                + SqlText.format(of) + ". Use IN with a subquery that does not read the changed row",
                        e);
            }
            throw e;
        }
    }

    private boolean isCorrelated(Expression of) {
        Expression value = of instanceof Expression.Subquery ? Expression.FunctionCall.of("exists", of) : of;
        Query overTable = SmallRows.select(List.of(value), FromItem.Table.of(table.name()), null);
        return SelectExecutor.hasCorrelatedSubquery(overTable, context, tables);
    }
}
