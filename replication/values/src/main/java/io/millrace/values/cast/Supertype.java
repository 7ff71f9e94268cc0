package io.millrace.values.cast;

import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NoCommonType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.util.List;
import java.util.Optional;

/** The smallest type that holds every value of several: of array elements, the branches of if, the sides of a UNION. */
public final class Supertype {
    private Supertype() {}

    public static DataType of(DataType a, DataType b) {
        return of(List.of(a, b));
    }

    /**
     * The type in which {@code =}, IN and the keys of a join compare values of two types.
     *
     * @throws UserException NO_COMMON_TYPE (386)
     */
    public static DataType toCompare(DataType a, DataType b) {
        return a.equals(b) ? a : of(TypeTraits.withoutLowCardinality(a), TypeTraits.withoutLowCardinality(b));
    }

    /** As {@link #toCompare}; empty if there is none. */
    public static Optional<DataType> findToCompare(DataType a, DataType b) {
        try {
            return Optional.of(toCompare(a, b));
        } catch (UserException _) {
            return Optional.empty();
        }
    }

    /** @throws UserException NO_COMMON_TYPE (386) */
    public static DataType of(List<DataType> types) {
        if (types.isEmpty()) {
            return NothingType.NOTHING;
        }
        DataType first = types.getFirst();
        if (types.stream().allMatch(first::equals)) {
            return first;
        }
        boolean allLowCardinality = types.stream()
                .allMatch(t -> t instanceof LowCardinalityType || NothingType.isNothing(t))
                && types.stream().anyMatch(t -> t instanceof LowCardinalityType);
        boolean nullable = types.stream().anyMatch(DataType::isNullable);
        List<DataType> plain = types.stream()
                .map(TypeTraits::plain)
                .filter(t -> t != NothingType.NOTHING)
                .distinct()
                .toList();
        if (plain.isEmpty()) {
            return nullable ? NothingType.NULL : NothingType.NOTHING;
        }
        DataType result = plain.size() == 1 ? plain.getFirst() : ofPlain(plain);
        if (nullable) {
            result = TypeTraits.asNullable(result);
        }
        return allLowCardinality && result.canBeLowCardinality() ? new LowCardinalityType(result) : result;
    }

    private static DataType ofPlain(List<DataType> types) {
        for (DataType type : types) {
            DataType common = type.commonType(types, Supertype::of);
            if (common != null) {
                return common;
            }
        }
        if (types.stream().allMatch(NumberRules::isInteger)) {
            // ClickHouse has a Variant for UInt64 with a signed type; a Decimal holds and prints the same values.
            return new DecimalType(20, 0);
        }
        throw NoCommonType.of(types, why(types));
    }

    private static String why(List<DataType> types) {
        String some = types.getFirst().text();
        if (types.stream().anyMatch(t -> StringType.isStringLike(t) || t instanceof EnumType)) {
            some = "String/FixedString/Enum";
        } else if (types.stream().anyMatch(TimeType::isTime)) {
            some = "Date/Date32/DateTime/DateTime64";
        } else if (types.stream().anyMatch(t -> t instanceof DecimalType)) {
            return "some have no lossless conversion to Decimal";
        }
        return "some of them are " + some + " and some of them are not";
    }
}
