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
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds values that the types of a table's shadow would change. Immutable; any thread. */
public final class RetypedColumns {
    private static final Pattern INTEGER = Pattern.compile("Nullable\\(U?Int\\d+\\)|U?Int\\d+");

    private final Supplier<QueryContext> contexts;
    private final List<Retyped> columns;

    /** @param isChanged gives a UInt64 */
    private record Retyped(String name, DataType type, Expression cast, CompiledExpressions isChanged) {}

    /** @param stored the schema of the table's rows */
    public RetypedColumns(TableEntry table, Schema stored, TableEntry shadow, Supplier<QueryContext> contexts) {
        this.contexts = contexts;
        this.columns = shadow.retypedSince(table).stream().map(column -> {
            DataType old = table.column(column.name()).orElseThrow().type();
            Expression value = Expression.Identifier.of(column.name());
            Expression next = SmallRows.cast(value, column.type());
            Expression isChanged = call("or", call("less", call("isNull", value), call("isNull", next)),
                    differs(value, old, next, column.type()));
            return new Retyped(column.name(), column.type(), next,
                    CompiledExpressions.compile(List.of(call("ifNull", isChanged, Literal.IntegerLiteral.of(0))),
                            List.of(NumberType.UINT64), stored, contexts));
        }).toList();
    }

    /** Between integers a value can wrap around, and back again. The test against itself leaves out NaN. */
    private static Expression differs(Expression value, DataType from, Expression next, DataType to) {
        if (Takes.INTEGER.test(TypeTraits.plain(from)) && Takes.INTEGER.test(TypeTraits.plain(to))) {
            return call("notEquals", next, value);
        }
        if (INTEGER.matcher(from.text()).replaceAll("").equals(INTEGER.matcher(to.text()).replaceAll(""))) {
            return call("notEquals", call("toString", next), call("toString", value)); // integers in arrays, tuples or maps
        }
        return call("and", call("notEquals", SmallRows.cast(next, from), value), call("equals", value, value));
    }

    /** @throws UserException INCORRECT_DATA (117) with the first such value, or the error of a cast */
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
