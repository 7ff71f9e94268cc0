package io.millrace.sql.function.array;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.Takes;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.array.ArrayType;
import java.util.Arrays;
import java.util.List;

/** One or more array arguments, converted to their common type. Immutable. */
final class CommonArrays {
    private final ArrayType type;
    private final List<Conversion> conversions;

    CommonArrays(String function, List<Argument> arguments, FunctionContext context) {
        Takes.takes(Takes.ARRAY).orMore().check(function, arguments);
        this.type = (ArrayType) Supertype.of(arguments.stream().map(Argument::type).toList());
        this.conversions = arguments.stream().map(a -> Casts.of(a.type(), type, context.serverZone())).toList();
    }

    ArrayType type() {
        return type;
    }

    ArrayColumn[] convert(Column[] columns) {
        ArrayColumn[] arrays = new ArrayColumn[columns.length];
        Arrays.setAll(arrays, i -> ColumnShapes.compact(conversions.get(i).apply(columns[i])));
        return arrays;
    }
}
