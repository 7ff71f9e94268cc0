package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The constant in {@code sum(x / 1000)} and {@code avg(1.19 * x)}. Applied to the aggregate's result, it is rounded once and not for
 * every row: a third of each price, cut to cents, loses what a third of their sum does not. ClickHouse does the same.
 *
 * @param isFirst the constant stands before the operator
 */
record ConstantFactor(FunctionDefinition operator, Bound.Constant constant, Bound of, boolean isFirst) {

    /** Null when there is none that may be applied later. */
    static @Nullable ConstantFactor in(String aggregate, List<Bound> arguments) {
        if (!aggregate.equals("sum") && !aggregate.equals("avg") || arguments.size() != 1
                || !(arguments.getFirst() instanceof Bound.Call call) || call.arguments().size() != 2) {
            return null;
        }
        if (!isNumeric(call.arguments().get(0)) || !isNumeric(call.arguments().get(1))) {
            return null;
        }
        Bound left = call.arguments().get(0);
        Bound right = call.arguments().get(1);
        boolean multiplies = call.function().name().equals("multiply");
        if (!(left instanceof Bound.Constant) && right instanceof Bound.Constant c
                && (multiplies || call.function().name().equals("divide"))) {
            return new ConstantFactor(call.function(), c, left, false);
        }
        return multiplies && left instanceof Bound.Constant c && !(right instanceof Bound.Constant)
                ? new ConstantFactor(call.function(), c, right, true)
                : null;
    }

    private static boolean isNumeric(Bound bound) {
        DataType type = TypeTraits.plain(bound.type());
        return NumberRules.isNumber(type) || type instanceof DecimalType;
    }

    List<Bound> around(Bound aggregate) {
        return isFirst ? List.of(constant, aggregate) : List.of(aggregate, constant);
    }
}
