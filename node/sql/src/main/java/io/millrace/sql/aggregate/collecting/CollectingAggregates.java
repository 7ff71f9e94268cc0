package io.millrace.sql.aggregate.collecting;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.NEVER_NULL;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** groupArray, groupUniqArray, uniq and related functions, topK. */
public final class CollectingAggregates {
    private static final int MAX_KEPT = 0xFFFFFF;

    private CollectingAggregates() {}

    public static List<AggregateDefinition> definitions() {
        return List.of(
                define("groupArray", use -> collecting(use, ValueList::new), TAKES_PARAMETERS).alias("array_agg"),
                define("groupArrayLast", use -> bounded(use, LastValues::new), TAKES_PARAMETERS),
                define("groupUniqArray", use -> collecting(use, UniqueValues::new), TAKES_PARAMETERS),
                define("topK", CollectingAggregates::topK, TAKES_PARAMETERS),
                define("topKWeighted", CollectingAggregates::weightedTopK, TAKES_PARAMETERS),
                define("groupArraySorted", use -> bounded(use, LeastValues::new), TAKES_PARAMETERS),
                define("uniqExact", CollectingAggregates::uniqExact, NEVER_NULL),
                define("uniq", use -> counting(use, () -> new Uniq(use.types(), Uniq.PRECISION, false)), NEVER_NULL),
                define("uniqCombined", CollectingAggregates::likeUniq, NEVER_NULL, TAKES_PARAMETERS),
                define("uniqCombined64", CollectingAggregates::likeUniq, NEVER_NULL, TAKES_PARAMETERS),
                define("uniqHLL12", CollectingAggregates::likeUniq, NEVER_NULL),
                define("uniqTheta", CollectingAggregates::likeUniq, NEVER_NULL));
    }

    /** The forms for plain calls, which are exact and keep no durable state. */
    public static List<AggregateDefinition> exactDefinitions() {
        return Stream.concat(Stream.of("uniq", "uniqExact", "uniqCombined", "uniqCombined64", "uniqHLL12", "uniqTheta")
                .map(name -> define(name, CollectingAggregates::plainUniq, NEVER_NULL)),
                Stream.of(define("topK", CollectingAggregates::exactTopK, TAKES_PARAMETERS))).toList();
    }

    private static AggregateFunction uniqExact(AggregateUse use) {
        return counting(use, () -> new UniqExact(use.types()));
    }

    private static AggregateFunction plainUniq(AggregateUse use) {
        return use.types().size() == 1 && use.types().getFirst().shape() instanceof Shape.OfInteger
                ? counting(use, () -> new DistinctIntegers(use.types().getFirst()))
                : uniqExact(use);
    }

    private static AggregateFunction exactTopK(AggregateUse use) {
        DataType type = use.onlyType();
        int most = (int) Math.min(Integer.MAX_VALUE, use.positiveParameter(0, 10));
        return use.function(new ArrayType(type), () -> new TopK(type, most, Integer.MAX_VALUE));
    }

    private static AggregateFunction collecting(AggregateUse use, BiFunction<DataType, Long, Accumulator> accumulator) {
        DataType type = use.onlyType();
        use.requireParameters(0, 1);
        long most = use.positiveParameter(0, Long.MAX_VALUE);
        return use.function(new ArrayType(type), () -> accumulator.apply(type, most));
    }

    private static AggregateFunction topK(AggregateUse use) {
        DataType type = use.onlyType();
        use.requireParameters(0, 2);
        long most = use.positiveParameter(0, 10);
        long loadFactor = use.positiveParameter(1, 3);
        if (most > MAX_KEPT / loadFactor) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Too large parameters for aggregate function topK: " + most + " * " + loadFactor + ", maximum: "
                            + MAX_KEPT);
        }
        return use.function(new ArrayType(type), () -> new TopK(type, (int) most, (int) (most * loadFactor)));
    }

    private static AggregateFunction weightedTopK(AggregateUse use) {
        use.requireArguments(2, 2);
        if (!NumberRules.isInteger(use.types().getLast())) {
            throw use.illegal(use.types().getLast());
        }
        return topK(use.withTypes(use.types().subList(0, 1)));
    }

    private static AggregateFunction bounded(AggregateUse use, BiFunction<DataType, Long, Accumulator> accumulator) {
        if (use.parameters().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    use.name() + " needs the number of values as its parameter");
        }
        return collecting(use, accumulator);
    }

    /** The parameter is the precision: the sample has at most 2^(precision - 1) hashes. */
    private static AggregateFunction likeUniq(AggregateUse use) {
        use.requireParameters(0, 1);
        long precision = use.positiveParameter(0, Uniq.PRECISION);
        if (precision < 12 || precision > 20) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Parameter for aggregate function " + use.name() + " is out of range [12, 20]: " + precision);
        }
        return counting(use, () -> new Uniq(use.types(), (int) precision, true));
    }

    private static AggregateFunction counting(AggregateUse use, Supplier<Accumulator> accumulator) {
        use.requireArguments(1, Integer.MAX_VALUE);
        return use.function(NumberType.UINT64, accumulator);
    }
}
