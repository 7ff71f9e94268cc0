package io.millrace.database.job;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Takes;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Finds stored values that the new types of a rebuild would change. */
final class RetypedColumns {
    private RetypedColumns() {}

    /**
     * @param rows of the table, with all stored columns
     * @throws UserException INCORRECT_DATA (117) with the first such value, or the error of a cast
     */
    static void check(Block rows, TableEntry table, TableEntry shadow, QueryContext context) {
        for (CatalogColumn column : shadow.retypedSince(table)) {
            DataType old = table.column(column.name()).orElseThrow().type();
            Expression value = Expression.Identifier.of(column.name());
            Expression next = SmallRows.cast(value, column.type());
            // Between integers a value can wrap around, and back again. The test against itself leaves out NaN.
            boolean areIntegers = Takes.INTEGER.test(TypeTraits.plain(old))
                    && Takes.INTEGER.test(TypeTraits.plain(column.type()));
            Expression isChanged = call("and", call("notEquals", areIntegers ? next : SmallRows.cast(next, old), value),
                    call("equals", value, value));
            LongColumn flags = (LongColumn) evaluate(call("ifNull", isChanged, Literal.IntegerLiteral.of(0)),
                    NumberType.UINT64, rows, context);
            OptionalInt first = IntStream.range(0, rows.rowCount()).filter(row -> flags.valueAt(row) != 0).findFirst();
            if (first.isPresent()) {
                Block row = rows.slice(first.getAsInt(), first.getAsInt() + 1);
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "Column " + column.name() + " has the value " + text(value, row, context)
                                + ", which would become "
                                + text(next, row, context) + " as " + column.type().text()
                                + ". If that is intended, set " + QuerySettings.COMPARE_BEFORE_SWAP + " = 0");
            }
        }
    }

    private static String text(Expression value, Block row, QueryContext context) {
        return ((StringColumn) evaluate(call("toString", value), StringType.STRING, row, context)).stringAt(0);
    }

    private static Column evaluate(Expression expression, DataType type, Block rows, QueryContext context) {
        return Columns
                .full(CompiledExpressions.compile(List.of(expression), List.of(type), rows.schema(), () -> context)
                        .apply(rows)
                        .getFirst());
    }

    private static Expression call(String function, Expression... arguments) {
        return Expression.FunctionCall.of(function, arguments);
    }
}
