package io.millrace.sql.aggregate.quantile;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.ANY_CASE;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.NEVER_NULL;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateSignature;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeType;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The quantile functions: each for one level, for several as an array, and for the median. All three share their states. */
public final class QuantileAggregates {
    /** Binds one kind. The use has the kind's name, and no levels among its parameters. */
    private interface Kind {
        AggregateFunction bind(AggregateUse use, QuantileLevels levels);
    }

    private QuantileAggregates() {}

    public static List<AggregateDefinition> definitions() {
        return Stream.of(
                family("", 0, kept(QuantileRule.INTERPOLATED, Reservoir::new)),
                family("ExactInclusive", 0, kept(QuantileRule.INTERPOLATED, KeptValues::new)),
                family("ExactExclusive", 0, kept(QuantileRule.EXCLUSIVE, KeptValues::new)),
                family("Exact", 0, kept(QuantileRule.EXACT, KeptValues::new)),
                family("ExactLow", 0, kept(QuantileRule.EXACT_LOW, KeptValues::new)),
                family("ExactHigh", 0, kept(QuantileRule.EXACT, KeptValues::new)),
                family("ExactWeighted", 0, QuantileAggregates::weighted),
                family("Timing", 0, (use, levels) -> {
                    valueType(use, 1);
                    return sketched(use, levels, NumberType.FLOAT32, () -> new TimingSketch(false));
                }),
                family("TDigest", 0,
                        (use, levels) -> sketched(use, levels, between(valueType(use, 1), NumberType.FLOAT32),
                                () -> new TDigest(false))),
                family("BFloat16", 0,
                        (use, levels) -> sketched(use, levels, between(valueType(use, 1), NumberType.FLOAT64),
                                BFloat16Sketch::new)),
                family("TimingWeighted", 0, (use, levels) -> {
                    valueType(use, 2);
                    use.requireWeight();
                    return sketched(use, levels, NumberType.FLOAT32, () -> new TimingSketch(true));
                }),
                family("TDigestWeighted", 0, (use, levels) -> {
                    DataType type = valueType(use, 2);
                    use.requireWeight();
                    return sketched(use, levels, between(type, NumberType.FLOAT32), () -> new TDigest(true));
                }),
                family("Deterministic", 0, QuantileAggregates::deterministic),
                family("DD", 1, QuantileAggregates::relative)).flatMap(List::stream).toList();
    }

    /** Exact forms of the functions whose states estimate. Timing and DD have none: their rounding is what a user asks for. */
    public static List<AggregateDefinition> exactDefinitions() {
        Kind exact = kept(QuantileRule.INTERPOLATED, KeptValues::new);
        return Stream.of(
                family("", 0, exact),
                family("BFloat16", 0, exact),
                // Times and decimals would lose too many digits in a digest.
                family("TDigest", 0,
                        (use, levels) -> NumberRules.isAnyNumber(valueType(use, 1))
                                ? sketched(use, levels, NumberType.FLOAT32, LateDigest::new)
                                : exact.bind(use, levels)),
                family("Deterministic", 0,
                        (use, levels) -> exact.bind(use.withTypes(use.types().stream().limit(1).toList()), levels)))
                .flatMap(List::stream)
                .toList();
    }

    /** @param ownCount parameters that stand before the levels */
    private static List<AggregateDefinition> family(String suffix, int ownCount, Kind kind) {
        Function<Boolean, AggregateSignature> signature = isArray -> use -> {
            QuantileLevels levels = new QuantileLevels(use, ownCount, isArray);
            return kind.bind(new AggregateUse("quantile" + suffix, use.parameters().subList(0, ownCount), use.types()),
                    levels);
        };
        AggregateSignature one = signature.apply(false);
        return List.of(define("quantile" + suffix, one, TAKES_PARAMETERS),
                define("quantiles" + suffix, signature.apply(true), TAKES_PARAMETERS, NEVER_NULL),
                suffix.isEmpty() ? define("median", one, TAKES_PARAMETERS, ANY_CASE)
                        : define("median" + suffix, one, TAKES_PARAMETERS));
    }

    private static DataType valueType(AggregateUse use, int argumentCount) {
        use.requireArguments(argumentCount, argumentCount);
        DataType type = use.types().getFirst();
        if (!AggregateUse.isNumeric(type) && !TimeType.isTime(type)) {
            throw use.illegal(type);
        }
        return type;
    }

    /** The type of a result that may lie between two values. */
    private static DataType between(DataType type, NumberType ofNumbers) {
        return TimeType.isTime(type) || type instanceof DecimalType ? type : ofNumbers;
    }

    private static Kind kept(QuantileRule rule, Function<QuantileNumbers, KeptValues> newValues) {
        return (use, levels) -> {
            DataType type = valueType(use, 1);
            DataType each = rule.interpolates() ? between(type, NumberType.FLOAT64) : type;
            QuantileNumbers numbers = new QuantileNumbers(type);
            return use.function(levels.resultType(each),
                    () -> new Quantile(numbers, each, levels, rule, () -> newValues.apply(numbers)));
        };
    }

    private static AggregateFunction sketched(AggregateUse use, QuantileLevels levels, DataType each,
            Supplier<QuantileSketch> newSketch) {
        return use.function(levels.resultType(each), () -> new SketchedQuantile(use.types(), each, levels, newSketch));
    }

    private static AggregateFunction deterministic(AggregateUse use, QuantileLevels levels) {
        DataType type = valueType(use, 2);
        if (!TypeTraits.isLongBacked(use.types().getLast())) {
            throw use.illegal(use.types().getLast());
        }
        return sketched(use, levels, between(type, NumberType.FLOAT64), DeterministicSample::new);
    }

    private static AggregateFunction relative(AggregateUse use, QuantileLevels levels) {
        double accuracy = use.numberParameter(0);
        if (accuracy < 1e-6 || accuracy >= 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The relative accuracy of quantileDD must be at least 0.000001 and less than 1, not "
                            + use.parameters().getFirst());
        }
        return sketched(use, levels, between(valueType(use, 1), NumberType.FLOAT64), () -> new DdSketch(accuracy));
    }

    private static AggregateFunction weighted(AggregateUse use, QuantileLevels levels) {
        DataType type = valueType(use, 2);
        use.requireWeight();
        return use.function(levels.resultType(type), () -> new WeightedQuantile(type, levels));
    }
}
