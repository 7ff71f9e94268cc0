package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TIME;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import java.util.List;

/** Functions that look at other rows of the same block. Their results depend on where blocks end, so a setting must allow them. */
final class NeighborFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        Takes number = takes(type -> NumberRules.isNumber(TypeTraits.plain(type))
                || (TIME.test(TypeTraits.plain(type)) && !(TypeTraits.plain(type) instanceof DateTime64Type)));
        add(r, "runningDifference", number, (a, c) -> difference(a.getFirst().type(), false));
        add(r, "runningDifferenceStartingWithFirstValue", number, (a, c) -> difference(a.getFirst().type(), true));
        add(r, "neighbor", takes(ANYTHING, INTEGER).optional(ANYTHING), NeighborFunctions::neighbor);
    }

    private static void add(FunctionRegistry.Registration r, String name, Takes takes, ScalarFunction function) {
        r.add(name, takes, (a, c) -> {
            if (!c.settings().get(QuerySettings.ALLOW_DEPRECATED_ERROR_PRONE_WINDOW_FUNCTIONS)) {
                throw new UserException(ErrorCode.DEPRECATED_FUNCTION, "Function " + name
                        + " sees only one block at a time. Use a window function, or set "
                        + QuerySettings.ALLOW_DEPRECATED_ERROR_PRONE_WINDOW_FUNCTIONS + " = 1");
            }
            return function.resolve(a, c);
        }, Trait.VOLATILE, Trait.HANDLES_NULLS);
    }

    private static Resolved difference(DataType given, boolean keepsFirst) {
        DataType from = TypeTraits.plain(given);
        NumberType type = NumberRules.isFloating(from) ? NumberType.FLOAT64
                : NumberRules.integer(true, Math.min(Long.BYTES, 2 * TypeTraits.widthBytes(from)));
        return new Resolved(given.isNullable() ? TypeTraits.asNullable(type) : type, (columns, n) -> {
            Column column = Columns.full(columns[0]);
            // The row to subtract; -1 for none.
            int[] before = new int[n];
            for (int row = 0, last = -1; row < n; row++) {
                before[row] = last < 0 && !keepsFirst ? row : last;
                last = column.isNull(row) ? last : row;
            }
            Column result;
            if (type.isFloating()) {
                DoubleInput in = DoubleInput.of(ColumnShapes.withoutNulls(column), from);
                result = Kernels.doubles(type, n, row -> in.at(row) - (before[row] < 0 ? 0 : in.at(before[row])));
            } else {
                LongInput in = LongInput.of(ColumnShapes.withoutNulls(column), from);
                result = Kernels.longs(type, n, row -> in.at(row) - (before[row] < 0 ? 0 : in.at(before[row])));
            }
            return given.isNullable() ? ColumnShapes.withMask(result, ColumnShapes.nullMask(column)) : result;
        });
    }

    private static Resolved neighbor(List<Argument> a, FunctionContext c) {
        DataType type = a.size() == 3 ? Supertype.of(a.getFirst().type(), a.getLast().type()) : a.getFirst().type();
        Conversion ofValues = Casts.of(a.getFirst().type(), type, c.serverZone());
        Conversion ofDefaults = a.size() == 3 ? Casts.of(a.getLast().type(), type, c.serverZone())
                : last -> Columns.defaults(type, last.rowCount());
        return new Resolved(type, (columns, n) -> {
            Column values = ofValues.apply(columns[0]);
            Column defaults = ofDefaults.apply(columns[columns.length - 1]);
            LongInput offsets = Kernels.integers(columns, a, 1);
            ColumnBuilder out = type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                long other = row + offsets.at(row);
                if (other >= 0 && other < n) {
                    out.appendFrom(values, (int) other);
                } else {
                    out.appendFrom(defaults, row);
                }
            }
            return out.build();
        });
    }
}
