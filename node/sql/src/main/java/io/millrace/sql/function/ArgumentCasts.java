package io.millrace.sql.function;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.FixedStringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Lets a function take more types: those arguments are converted before the function sees them. */
public final class ArgumentCasts {
    private ArgumentCasts() {}

    /** Each argument is cast to the type that {@code target} gives for it. */
    public static ScalarFunction casting(UnaryOperator<DataType> target, ScalarFunction function) {
        return (a, c) -> resolve(function, a, c, target, (from, to) -> Casts.of(from, to, c.serverZone()));
    }

    /** Only the first argument is cast. The function does not get to know it as a constant. */
    public static Resolved withFirstAs(DataType type, List<Argument> a, FunctionContext c, ScalarFunction function) {
        Conversion conversion = Casts.of(a.getFirst().type(), type, c.serverZone());
        List<Argument> arguments = new ArrayList<>(a);
        arguments.set(0, new Argument(type, null));
        Resolved inner = function.resolve(arguments, c);
        return new Resolved(inner.type(), (columns, n) -> {
            Column[] converted = columns.clone();
            converted[0] = conversion.apply(columns[0]);
            return inner.kernel().apply(converted, n);
        });
    }

    /** Each chosen argument of a fixed width becomes the FixedString of its bytes, as RowBinary writes them. */
    public static ScalarFunction asBytes(Predicate<DataType> isChosen, ScalarFunction function) {
        UnaryOperator<DataType> target = t -> TypeTraits.widthBytes(t) > 0 && t != NothingType.NOTHING
                && isChosen.test(t)
                        ? new FixedStringType(TypeTraits.widthBytes(t))
                        : t;
        return (a, c) -> resolve(function, a, c, target,
                (from, to) -> bytes(from, FormatSettings.defaults(c.serverZone())));
    }

    private static Conversion bytes(DataType type, FormatSettings settings) {
        return column -> {
            Column full = Columns.full(column);
            if (full instanceof FixedBytesColumn) {
                return full;
            }
            ValueWriter writer = type.newWriter(settings);
            ByteSink out = new ByteSink(Allowance.arrayLength(full.sizeBytes(), 1));
            for (int row = 0; row < full.rowCount(); row++) {
                writer.binary(full, row, out);
            }
            return new FixedBytesColumn(out.array(), TypeTraits.widthBytes(type), 0, full.rowCount());
        };
    }

    private static Resolved resolve(ScalarFunction function, List<Argument> given, FunctionContext context,
            UnaryOperator<DataType> target,
            BiFunction<DataType, DataType, Conversion> between) {
        if (given.stream().allMatch(a -> target.apply(a.type()).equals(a.type()))) {
            return function.resolve(given, context);
        }
        List<Conversion> conversions = new ArrayList<>();
        List<Argument> arguments = new ArrayList<>();
        for (Argument argument : given) {
            DataType to = target.apply(argument.type());
            Conversion conversion = to.equals(argument.type()) ? column -> column : between.apply(argument.type(), to);
            Column constant = argument.constant();
            conversions.add(conversion);
            arguments.add(new Argument(to, constant == null ? null : conversion.apply(constant)));
        }
        Resolved inner = function.resolve(arguments, context);
        return new Resolved(inner.type(), (columns, n) -> {
            Column[] converted = new Column[columns.length];
            Arrays.setAll(converted, i -> conversions.get(i).apply(columns[i]));
            return inner.kernel().apply(converted, n);
        });
    }
}
