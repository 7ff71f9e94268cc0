package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.Division;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.state.StateType;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Which {@link Division} a call allows. A function that is not named here gets its rows, which is always right. */
final class Divisions {
    private static final Set<String> COUNTS_DISTINCT = Set.of("uniq", "uniqExact", "uniqCombined", "uniqCombined64",
            "uniqHLL12", "uniqTheta");
    private static final Set<String> MERGES = Set.of("count", "min", "max", "any", "anyLast", "any_respect_nulls",
            "anyLast_respect_nulls", "argMin", "argMax", "groupBitAnd", "groupBitOr", "groupBitXor", "groupArray",
            "groupUniqArray", "groupBitmap", "groupBitmapOr", "avgWeighted", "retention");
    /** In memory these sums have spare digits for the widest numbers; a written state has none. */
    private static final Set<String> SUMS = Set.of("sum", "sumCount", "avg");
    private static final Pattern KEEPS_VALUES = Pattern
            .compile("(quantiles?|median)(Exact(Inclusive|Exclusive|Low|High)?|Timing)");
    /** Only {@link PlainCalls} are exact. */
    private static final Set<String> EXACT_IF_PLAIN = Set.of("quantile", "quantiles", "median", "topK");

    private Divisions() {}

    /** @param innermost the name without combinators */
    static Division of(AggregateUse use, String innermost, boolean isPlain) {
        if (innermost.equals("uniqExact") && use.name().contains(Combinator.STATE.suffix())) {
            return Division.ROWS; // the order of its set would show whether it was spilled
        }
        if (COUNTS_DISTINCT.contains(innermost)) {
            return isPlain ? ofDistinctCount(use.name().substring(innermost.length()), use.types()) : Division.STATES;
        }
        boolean merges = MERGES.contains(innermost) || KEEPS_VALUES.matcher(innermost).matches()
                || (isPlain && EXACT_IF_PLAIN.contains(innermost))
                || (SUMS.contains(innermost) && use.types().stream().noneMatch(Divisions::hasWideNumbers));
        return merges ? Division.STATES : Division.ROWS;
    }

    private static boolean hasWideNumbers(DataType type) {
        return type instanceof StateType state ? state.arguments().stream().anyMatch(Divisions::hasWideNumbers)
                : type.shape() instanceof Shape.OfWideInteger
                        || type.innerTypes().stream().anyMatch(Divisions::hasWideNumbers);
    }

    private static Division ofDistinctCount(String combinators, List<DataType> types) {
        if (combinators.isEmpty() && types.stream().allMatch(Divisions::isCountedAsKey)) {
            return Division.DISTINCT_VALUES;
        }
        return combinators.equals(Combinator.IF.suffix()) && types.stream().allMatch(Divisions::isCountedAsKey)
                ? Division.DISTINCT_VALUES_IF
                : Division.STATES;
    }

    /** Whether values differ for uniq just when they do for GROUP BY. Floats do not: 0.0 and -0.0 are one key. */
    private static boolean isCountedAsKey(DataType type) {
        return !TypeTraits.contains(type, part -> part.shape() instanceof Shape.OfFloat || part instanceof MixedType
                || SchemalessType.isIn(part) || NothingType.isNothing(part));
    }
}
