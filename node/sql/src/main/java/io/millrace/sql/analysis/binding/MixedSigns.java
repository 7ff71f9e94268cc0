package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Set;

/**
 * Lets a choice between a UInt64 and a signed integer behave as an integer. Their common type is a
 * Decimal, which divides without a fraction and which few functions take. Keys keep the Decimal, because parts are sorted and named by it.
 */
public final class MixedSigns {
    /** All their arguments but the conditions get one type. */
    private static final Set<String> CHOICES = Set.of("if", "multiIf", "coalesce", "ifNull", "firstNonDefault", "least",
            "greatest", "clamp", "array", "range");

    private MixedSigns() {}

    /** Beside a signed integer, each constant UInt64 that fits becomes an Int64. */
    public static List<Bound> aligned(List<Bound> values, Analyzer analyzer) {
        if (analyzer.isForKeys() || values.stream().noneMatch(value -> isSigned(value.type()))) {
            return values;
        }
        return values.stream().map(value -> fitsInt64(value) ? analyzer.cast(value, NumberType.INT64) : value).toList();
    }

    static List<Bound> arguments(String function, List<Bound> arguments, Analyzer analyzer) {
        if (function.equals("divide") && !analyzer.isForKeys() && arguments.stream().anyMatch(MixedSigns::isMixed)
                && arguments.stream().allMatch(value -> isMixed(value) || !isDecimal(value))) {
            return arguments.stream().map(value -> isMixed(value) ? asFloat(value, analyzer) : value).toList();
        }
        return CHOICES.contains(function) ? aligned(arguments, analyzer) : arguments;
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
        return TypeTraits.plain(type) instanceof NumberType number && number.isSigned() && !number.isFloating();
    }

    private static boolean fitsInt64(Bound value) {
        return value instanceof Bound.Constant constant && constant.type() == NumberType.UINT64
                && new Argument(constant.type(), constant.value()).integer() >= 0;
    }
}
