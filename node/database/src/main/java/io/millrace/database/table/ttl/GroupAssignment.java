package io.millrace.database.table.ttl;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Argument;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** One {@code SET column = expression} of a TTL with GROUP BY, split into its aggregates and what is computed from them. Immutable. */
final class GroupAssignment {

    private record Call(AggregateFunction function, CompiledExpressions arguments) {}

    private final Field column;
    private final Schema table;
    private final Supplier<QueryContext> contexts;
    private final List<Call> calls = new ArrayList<>();
    private final Schema aggregates;
    private final CompiledExpressions result;

    GroupAssignment(Field column, Expression value, Schema table, Supplier<QueryContext> contexts) {
        Expiry.requireDeterministic(value);
        this.column = column;
        this.table = table;
        this.contexts = contexts;
        Expression outer = extractCalls(value);
        if (calls.isEmpty()) {
            throw new UserException(ErrorCode.BAD_TTL_EXPRESSION,
                    "SET " + column.name() + " in a TTL needs an aggregate function");
        }
        this.aggregates = new Schema(IntStream.range(0, calls.size())
                .mapToObj(i -> new Field(nameOf(i), calls.get(i).function().type()))
                .toList());
        this.result = CompiledExpressions.compile(List.of(outer), List.of(column.type()), aggregates, contexts);
    }

    private static String nameOf(int call) {
        return "aggregate " + call;
    }

    private Expression extractCalls(Expression expression) {
        return switch (expression) {
            case Expression.FunctionCall call when AggregateRegistry.builtIn().canonicalName(call.name()) != null -> {
                calls.add(bind(call));
                yield Expression.Identifier.of(nameOf(calls.size() - 1));
            }
            case Expression.FunctionCall call ->
                new Expression.FunctionCall(call.name(), call.parameters(), extractCalls(call.arguments()));
            case Expression.Cast cast -> new Expression.Cast(extractCalls(cast.value()), cast.type());
            case Expression.ArrayExpression array -> new Expression.ArrayExpression(extractCalls(array.elements()));
            case Expression.TupleExpression tuple -> new Expression.TupleExpression(extractCalls(tuple.elements()));
            default -> expression;
        };
    }

    private List<Expression> extractCalls(List<Expression> expressions) {
        return expressions.stream().map(this::extractCalls).toList();
    }

    private Call bind(Expression.FunctionCall call) {
        List<Argument> parameters = call.parameters()
                .stream()
                .map(each -> CompiledExpressions.compile(List.of(each), SmallRows.ONE_ROW.schema(), contexts))
                .map(each -> new Argument(each.fields().getFirst().type(), each.apply(SmallRows.ONE_ROW).getFirst()))
                .toList();
        List<DataType> types = CompiledExpressions.compile(call.arguments(), table, contexts)
                .fields()
                .stream()
                .map(field -> TypeTraits.withoutLowCardinality(field.type()))
                .toList();
        return new Call(AggregateRegistry.builtIn().bind(call.name(), parameters, types),
                CompiledExpressions.compile(call.arguments(), types, table, contexts));
    }

    Field column() {
        return column;
    }

    List<Accumulator> newStates() {
        return calls.stream().map(call -> call.function().newAccumulator()).toList();
    }

    void add(List<Accumulator> states, Block rows, int[] groups, int groupCount) {
        for (int i = 0; i < calls.size(); i++) {
            states.get(i)
                    .add(calls.get(i).arguments().apply(rows).toArray(Column[]::new), groups, rows.rowCount(),
                            groupCount);
        }
    }

    /** One value for each group. */
    Column values(List<Accumulator> states, int groupCount) {
        return result
                .apply(new Block(aggregates, states.stream().map(state -> state.result(groupCount)).toList(),
                        groupCount))
                .getFirst();
    }
}
