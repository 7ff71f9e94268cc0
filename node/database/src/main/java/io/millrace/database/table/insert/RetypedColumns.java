package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Takes;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds values that would change if they were stored with the column types of the other table of a rebuild. It is immutable and
 * thread-safe.
 */
public final class RetypedColumns {
    private final Supplier<QueryContext> contexts;
    private final List<Retyped> columns;

    /**
     * A column that has another type in the hidden table of a rebuild than in the visible one.
     *
     * @param cast converts the column to that type
     * @param isChanged gives a UInt64 for each row, which is not 0 if the conversion changes the value
     */
    private record Retyped(String name, DataType type, Expression cast, CompiledExpressions isChanged) {}

    /**
     * Compiles a test for changed values for each column whose type differs between a table and {@code shadow}, the hidden table of its
     * rebuild.
     *
     * @param stored the schema of the table's rows
     */
    public RetypedColumns(TableEntry table, Schema stored, TableEntry shadow, Supplier<QueryContext> contexts) {
        this.contexts = contexts;
        this.columns = shadow.retypedSince(table)
                .stream()
                .filter(column -> stored.indexOf(column.name()) >= 0)
                .map(column -> {
                    DataType old = table.column(column.name()).orElseThrow().type();
                    Expression value = Expression.Identifier.of(column.name());
                    Expression next = SmallRows.cast(value, column.type());
                    return new Retyped(column.name(), column.type(), next,
                            CompiledExpressions.compile(List.of(differs(value, old, next, column.type())),
                                    List.of(NumberType.UINT64), stored, contexts));
                })
                .toList();
    }

    /** Returns an expression that is true if converting {@code value} into {@code next} has changed it. The expression is never NULL. */
    public static Expression differs(Expression value, DataType from, Expression next, DataType to) {
        if (from instanceof ArrayType before && to instanceof ArrayType after) {
            Expression each = differs(Expression.Identifier.of("a"), before.element(), Expression.Identifier.of("b"),
                    after.element());
            return call("arrayExists", new Expression.Lambda(List.of("a", "b"), each), value, next);
        }
        if (from instanceof MapType before && to instanceof MapType after) {
            return call("or",
                    differs(call("mapKeys", value), new ArrayType(before.key()), call("mapKeys", next),
                            new ArrayType(after.key())),
                    differs(call("mapValues", value), new ArrayType(before.value()), call("mapValues", next),
                            new ArrayType(after.value())));
        }
        if (from instanceof TupleType before && to instanceof TupleType after && before.names().equals(after.names())) {
            return IntStream.range(0, Math.min(before.elements().size(), after.elements().size()))
                    .mapToObj(i -> differs(elementOf(value, i), before.elements().get(i), elementOf(next, i),
                            after.elements().get(i)))
                    .reduce(Literal.IntegerLiteral.of(0), (left, right) -> call("or", left, right));
        }
        // Other types are converted back for the test. Integers are compared directly, because a value that has wrapped around would wrap
        // back. Comparing the value with itself leaves out NaN, which equals nothing.
        boolean areIntegers = Takes.INTEGER.test(TypeTraits.plain(from)) && Takes.INTEGER.test(TypeTraits.plain(to));
        return call("ifNull",
                call("and", call("notEquals", areIntegers ? next : SmallRows.cast(next, from), value),
                        call("equals", value, value)),
                call("notEquals", call("isNull", value), call("isNull", next)));
    }

    private static Expression elementOf(Expression tuple, int index) {
        return call("tupleElement", tuple, Literal.IntegerLiteral.of(index + 1));
    }

    /**
     * Checks that no value of these rows would change when it is converted to the column types of the other table of a rebuild.
     *
     * @throws UserException INCORRECT_DATA (117) with the first value that would, or the error of a conversion
     */
    public void check(Block rows) {
        for (Retyped column : columns) {
            LongColumn flags = (LongColumn) Columns.full(column.isChanged().apply(rows).getFirst());
            IntStream.range(0, rows.rowCount()).filter(row -> flags.valueAt(row) != 0).findFirst().ifPresent(first -> {
                Block row = rows.slice(first, first + 1);
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "Column " + column.name() + " has the value "
                                + text(Expression.Identifier.of(column.name()), row)
                                + ", which would become " + text(column.cast(), row) + " as " + column.type().text());
            });
        }
    }

    private String text(Expression value, Block row) {
        return ((StringColumn) Columns.full(CompiledExpressions
                .compile(List.of(call("ifNull", call("toString", value), new Literal.StringLiteral("NULL"))),
                        List.of(StringType.STRING), row.schema(), contexts)
                .apply(row)
                .getFirst())).stringAt(0);
    }

    private static Expression call(String function, Expression... arguments) {
        return Expression.FunctionCall.of(function, arguments);
    }
}
