package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Lets a choice between a UInt64 and a signed integer behave as an integer. Their common type is a
 * Decimal, which divides without a fraction and which few functions take. Keys keep the Decimal, because parts are sorted and named by it.
 */
public final class MixedSigns {
    /** All their arguments but the conditions get one type. */
    private static final Set<String> CHOICES = Set.of("if", "multiIf", "coalesce", "ifNull", "firstNonDefault", "least",
            "greatest", "clamp", "array", "range");
    /** Their arguments get one type too, or the elements of those that are arrays. */
    private static final Set<String> JOINING = Set.of("arrayPushBack", "arrayPushFront", "arrayConcat", "arrayUnion",
            "arraySymmetricDifference", "roundDown");

    private MixedSigns() {}

    /** Beside a signed integer, each constant UInt64 that fits becomes an Int64. The same holds in arrays. */
    public static List<Bound> aligned(List<Bound> values, Analyzer analyzer) {
        if (analyzer.isForKeys() || values.stream().noneMatch(value -> isSigned(value.type()))) {
            return values;
        }
        return values.stream()
                .map(value -> value instanceof Bound.Constant constant && fitsInt64(constant.type(), constant.value())
                        ? analyzer.cast(value, signed(value.type()))
                        : value)
                .toList();
    }

    static List<Bound> arguments(String function, List<Bound> arguments, Analyzer analyzer) {
        if (function.equals("divide") && !analyzer.isForKeys() && arguments.stream().anyMatch(MixedSigns::isMixed)
                && arguments.stream().allMatch(value -> isMixed(value) || !isDecimal(value))) {
            return arguments.stream().map(value -> isMixed(value) ? asFloat(value, analyzer) : value).toList();
        }
        return switch (function) {
            case "map" -> alignedAt(at -> at % 2 == 0, alignedAt(at -> at % 2 == 1, arguments, analyzer), analyzer);
            case "transform" -> alignedAt(at -> at == 2 || at == (arguments.size() == 4 ? 3 : 0), arguments, analyzer);
            case "arrayResize", "arrayShiftLeft", "arrayShiftRight", "neighbor" ->
                alignedAt(at -> at != 1, arguments, analyzer);
            default ->
                CHOICES.contains(function) || JOINING.contains(function) ? aligned(arguments, analyzer) : arguments;
        };
    }

    private static List<Bound> alignedAt(IntPredicate isPlace, List<Bound> arguments, Analyzer analyzer) {
        Iterator<Bound> aligned = aligned(
                IntStream.range(0, arguments.size()).filter(isPlace).mapToObj(arguments::get).toList(), analyzer)
                .iterator();
        List<Bound> all = new ArrayList<>();
        for (int at = 0; at < arguments.size(); at++) {
            all.add(isPlace.test(at) ? aligned.next() : arguments.get(at));
        }
        return List.copyOf(all);
    }

    /** Whether it is a Decimal only because it chooses among integers. */
    private static boolean isMixed(Bound value) {
        return isDecimal(value) && value instanceof Bound.Call call && CHOICES.contains(call.function().name())
                && call.arguments().stream().allMatch(argument -> !isDecimal(argument) || isMixed(argument));
    }

    private static boolean isDecimal(Bound value) {
        return TypeTraits.plain(value.type()) instanceof DecimalType;
    }

    private static Bound asFloat(Bound value, Analyzer analyzer) {
        return analyzer.cast(value,
                value.type().isNullable() ? TypeTraits.asNullable(NumberType.FLOAT64) : NumberType.FLOAT64);
    }

    /** The least of both signs fits an Int64 and the greatest a UInt64, unless an argument can be NULL and drop out. */
    static Bound result(String function, List<Bound> arguments, Bound result, Analyzer analyzer) {
        boolean isLeast = function.equals("least");
        if (!isLeast && !function.equals("greatest") || analyzer.isForKeys() || !(result.type() instanceof DecimalType)
                || !arguments.stream().allMatch(argument -> argument.type() instanceof NumberType)) {
            return result;
        }
        return analyzer.cast(result, isLeast ? NumberType.INT64 : NumberType.UINT64);
    }

    private static boolean isSigned(DataType type) {
        return type instanceof ArrayType array ? isSigned(array.element())
                : TypeTraits.plain(type) instanceof NumberType number && number.isSigned() && !number.isFloating();
    }

    private static boolean fitsInt64(DataType type, Column values) {
        if (type instanceof ArrayType array) {
            return fitsInt64(array.element(), ColumnShapes.compact(values).elements());
        }
        if (TypeTraits.withoutNullable(type) != NumberType.UINT64) {
            return false;
        }
        LongInput numbers = LongInput.of(ColumnShapes.withoutNulls(values), NumberType.UINT64);
        return IntStream.range(0, values.rowCount()).allMatch(row -> values.isNull(row) || numbers.at(row) >= 0);
    }

    private static DataType signed(DataType type) {
        return type == NumberType.UINT64 ? NumberType.INT64 : type.mapInnerTypes(MixedSigns::signed);
    }
}
