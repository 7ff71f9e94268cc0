package io.millrace.database.table.index;

import io.millrace.sql.function.string.Tokenizer;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a goal requires of an indexed expression: its value, or one of its elements, matches given values.
 *
 * @param position of the expression in the index
 * @param values   plain, without NULL
 * @param needsAll whether each value must be matched, or one is enough
 * @param tokenizer if the values are its tokens; they are then substrings too
 */
record ValueSearch(int position, Match match, DataType type, Column values, boolean needsAll,
        @Nullable Tokenizer tokenizer) {

    enum Match {
        WHOLE, PREFIX, SUFFIX, SUBSTRING, TOKEN, LIKE;

        boolean beginsAtStart() {
            return this == PREFIX || this == LIKE;
        }
    }

    /** The searches that all succeed in a row that satisfies the goal. */
    static List<ValueSearch> of(Goal goal, IndexedExpressions indexed) {
        return new SearchFinder(goal, indexed).find();
    }

    /** The values in the indexed type. Empty unless a stored value that equals one of them also equals what it is converted to. */
    Optional<Column> valuesAs(DataType stored, ZoneId zone) {
        if (type.equals(stored)) {
            return Optional.of(values);
        }
        boolean isExact = type == StringType.STRING
                || (WideIntegerType.isAnyInteger(type) && (WideIntegerType.isAnyInteger(stored)
                        || stored instanceof DecimalType || stored instanceof EnumType))
                || (NumberRules.isNumber(type) && NumberRules.isFloating(stored))
                || (isMoment(type) && isMoment(stored));
        return isExact ? ValueErrors.attempt(() -> Columns.full(Casts.of(type, stored, zone).apply(values)))
                : Optional.empty();
    }

    static boolean isMoment(DataType type) {
        return type instanceof DateTimeType || type instanceof DateTime64Type;
    }

    /** @param mayBeThere by row of {@link #values} */
    boolean maySucceed(IntPredicate mayBeThere) {
        IntStream rows = IntStream.range(0, values.rowCount());
        return needsAll ? rows.allMatch(mayBeThere) : rows.anyMatch(mayBeThere);
    }
}
