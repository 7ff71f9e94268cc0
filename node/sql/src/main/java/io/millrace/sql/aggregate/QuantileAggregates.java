package io.millrace.sql.aggregate;

import io.millrace.sql.function.Argument;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeType;
import java.util.List;

/** The quantile functions: each for one level, for several as an array, and for the median. */
final class QuantileAggregates {
    private QuantileAggregates() {}

    static void register(AggregateRegistry r) {
        add(r, "", QuantileRule.INTERPOLATED, null);
        add(r, "TDigest", QuantileRule.INTERPOLATED, NumberType.FLOAT32);
        add(r, "BFloat16", QuantileRule.INTERPOLATED, null);
        add(r, "ExactInclusive", QuantileRule.INTERPOLATED, null);
        add(r, "ExactExclusive", QuantileRule.EXCLUSIVE, null);
        add(r, "Exact", QuantileRule.EXACT, null);
        add(r, "ExactLow", QuantileRule.EXACT_LOW, null);
        add(r, "ExactHigh", QuantileRule.EXACT, null);
        add(r, "Timing", QuantileRule.TIMING, NumberType.FLOAT32);
        for (boolean many : new boolean[] {false, true}) {
            String stem = many ? "quantiles" : "quantile";
            r.add(stem + "Deterministic", (name, parameters, types) -> quantile(name, parameters,
                    types.subList(0, Math.min(1, types.size())), QuantileRule.INTERPOLATED, null, many));
            r.add(stem + "ExactWeighted", (name, parameters, types) -> weighted(name, parameters, types, many));
        }
        r.add("medianExactWeighted", (name, parameters, types) -> weighted(name, parameters, types, false));
    }

    /** @param shown the result's type, where it does not follow from the argument's */
    private static void add(AggregateRegistry r, String suffix, QuantileRule rule,
            @org.jspecify.annotations.Nullable NumberType shown) {
        r.add("quantile" + suffix,
                (name, parameters, types) -> quantile(name, parameters, types, rule, shown, false));
        r.add("quantiles" + suffix,
                (name, parameters, types) -> quantile(name, parameters, types, rule, shown, true));
        AggregateSignature median = (name, parameters, types) -> quantile(name, parameters, types, rule, shown, false);
        if (suffix.isEmpty()) {
            r.addAnyCase("median", median);
        } else {
            r.add("median" + suffix, median);
        }
    }

    private static double[] levels(String name, List<Argument> parameters, boolean many) {
        if (many ? parameters.isEmpty() : parameters.size() > 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Aggregate function " + name + " requires "
                            + (many ? "at least one level parameter" : "one level parameter or less"));
        }
        double[] levels = new double[Math.max(1, parameters.size())];
        levels[0] = 0.5;
        for (int i = 0; i < parameters.size(); i++) {
            DataType type = TypeTraits.plain(parameters.get(i).type());
            if (!NumberRules.isNumber(type) && !(type instanceof DecimalType)) {
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        "The level of " + name + " is a number, not " + type.text());
            }
            levels[i] = parameters.get(i).number();
            if (!(levels[i] >= 0 && levels[i] <= 1)) {
                throw new UserException(ErrorCode.PARAMETER_OUT_OF_BOUND, "Quantile level is out of range [0..1]");
            }
        }
        return levels;
    }

    private static void checkValue(String name, DataType type) {
        if (!NumberRules.isNumber(type) && !(type instanceof DecimalType) && !TimeType.isTime(type)) {
            throw BasicAggregates.illegal(name, type);
        }
    }

    private static AggregateFunction quantile(String name, List<Argument> parameters, List<DataType> types,
            QuantileRule rule, @org.jspecify.annotations.Nullable NumberType shown, boolean many) {
        BasicAggregates.count(name, types, 1);
        DataType type = types.getFirst();
        checkValue(name, type);
        double[] levels = levels(name, parameters, many);
        boolean between = rule == QuantileRule.INTERPOLATED || rule == QuantileRule.EXCLUSIVE;
        boolean kept = TimeType.isTime(type) || type instanceof DecimalType;
        DataType each = rule != QuantileRule.TIMING && (kept || !between) ? type
                : shown != null ? shown : NumberType.FLOAT64;
        return new AggregateFunction(many ? new ArrayType(each) : each,
                () -> new Quantile(type, each, levels, rule, many));
    }

    private static AggregateFunction weighted(String name, List<Argument> parameters, List<DataType> types,
            boolean many) {
        BasicAggregates.count(name, types, 2);
        DataType type = types.getFirst();
        checkValue(name, type);
        NumberType weight = NumberRules.number(types.get(1));
        if (weight == null || weight.isFloating() || weight.isSigned()) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Second argument (weight) for function " + name
                    + " must be unsigned integer, but it has type " + types.get(1).text());
        }
        double[] levels = levels(name, parameters, many);
        return new AggregateFunction(many ? new ArrayType(type) : type,
                () -> new WeightedQuantile(type, weight, levels, many));
    }
}
