package io.millrace.sql.analysis.binding;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;

/** The functions that make and finish aggregate states row by row. */
final class StateCalls {
    private StateCalls() {}

    /** {@code initializeAggregation('aggregate(parameters)', …)}: each row is a group. */
    static Bound initialize(List<Bound> arguments, CallBinder calls) {
        String name = "initializeAggregation";
        Signatures.count(name, arguments, 2, Integer.MAX_VALUE);
        String text = aggregateText(name, arguments.getFirst());
        List<Bound> values = arguments.subList(1, arguments.size());
        AggregateFunction function = named(text, values.stream().map(Bound::type).toList(), calls);
        Resolved resolved = new Resolved(function.declaredType(), (columns, rowCount) -> {
            Accumulator accumulator = function.newAccumulator();
            accumulator.add(Arrays.stream(columns).map(Columns::full).toArray(Column[]::new),
                    ColumnShapes.sequence(rowCount), rowCount, rowCount);
            return accumulator.result(rowCount);
        });
        return calls.call(ArrayCalls.definition(name + "(" + text + ")", resolved, false), values);
    }

    /** The constant that names an aggregate function in a call of {@code caller}. */
    static String aggregateText(String caller, Bound argument) {
        if (!(argument instanceof Bound.Constant c) || !StringType.isStringLike(c.type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "First argument for function " + caller + " must be constant string: name of aggregate function");
        }
        String text = new Argument(c.type(), c.value()).string();
        if (text.isBlank()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "First argument for function " + caller + " (name of aggregate function) cannot be empty");
        }
        return text;
    }

    /** The text is an aggregate function without its arguments; its parameters stand where arguments would. */
    static AggregateFunction named(String text, List<DataType> types, CallBinder calls) {
        try {
            return SqlParser.parseExpression(text) instanceof Expression.FunctionCall call
                    ? AggregateRegistry.builtIn().bind(call.name(), calls.parameters(call.arguments()), types)
                    : AggregateRegistry.builtIn().bind(text.strip(), List.of(), types);
        } catch (UserException e) {
            throw calls.inScope(e);
        }
    }

    /** {@code finalizeAggregation(state)}. */
    static Bound finish(List<Bound> arguments, CallBinder calls) {
        String name = "finalizeAggregation";
        Signatures.count(name, arguments, 1);
        AggregateFunction function = ofState(name, arguments);
        Resolved resolved = new Resolved(function.type(), (columns, rowCount) -> {
            Accumulator accumulator = function.newAccumulator();
            accumulator.addStates(columns[0], ColumnShapes.sequence(rowCount), rowCount, rowCount);
            return accumulator.result(rowCount);
        });
        return calls.call(ArrayCalls.definition(name, resolved, false), arguments);
    }

    /** {@code runningAccumulate(state[, key])}: starts again with each block, and where the key changes. */
    static Bound running(List<Bound> arguments, CallBinder calls) {
        String name = "runningAccumulate";
        Signatures.count(name, arguments, 1, 2);
        AggregateFunction function = ofState(name, arguments);
        Resolved resolved = new Resolved(function.type(), (columns, rowCount) -> {
            RowComparator keys = columns.length == 1 ? (a, b) -> 0
                    : RowComparator.of(arguments.getLast().type(), columns[1], columns[1]);
            ColumnBuilder out = function.type().newBuilder(rowCount);
            Accumulator accumulator = function.newAccumulator();
            int[] oneGroup = {0};
            for (int row = 0; row < rowCount; row++) {
                Allowance.checkCurrent();
                if (row > 0 && keys.compare(row, row - 1) != 0) {
                    accumulator = function.newAccumulator();
                }
                accumulator.addStates(columns[0].slice(row, row + 1), oneGroup, 1, 1);
                out.appendFrom(accumulator.result(1), 0);
            }
            return out.build();
        });
        return calls.call(ArrayCalls.definition(name, resolved, true), arguments);
    }

    private static AggregateFunction ofState(String caller, List<Bound> arguments) {
        if (!(arguments.getFirst().type() instanceof StateType state)) {
            throw Signatures.illegal(caller, arguments.getFirst().type(), 0, arguments.size());
        }
        return AggregateRegistry.builtIn().bind(state.function(), state.arguments());
    }
}
