package io.millrace.pipelines.proposal;

import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import java.time.LocalDate;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One column of the target, and how a message fills it.
 *
 * @param readType   what the Kafka table declares for the field
 * @param conversion from the field's name in SQL to the expression that the view selects
 * @param usualDay   the day around which its times lie, if they are those of events
 * @param isGiven    whether the user has asked for this type in place of the proposed one
 */
record ColumnChoice(String name, DataType type, DataType readType, UnaryOperator<String> conversion, String reason,
        Optional<LocalDate> usualDay, boolean isGiven) {
    ColumnChoice(String name, DataType type, DataType readType, UnaryOperator<String> conversion, String reason,
            Optional<LocalDate> usualDay) {
        this(name, type, readType, conversion, reason, usualDay, false);
    }

    /** One that the Kafka table reads as it is stored, so that a value which does not fit makes a dead letter. */
    static ColumnChoice plain(String name, DataType type, String reason) {
        return new ColumnChoice(name, type, TypeTraits.withoutLowCardinality(type), UnaryOperator.identity(), reason,
                Optional.empty());
    }

    boolean isConverted() {
        return !conversion.apply("x").equals("x");
    }

    boolean isNullable() {
        return TypeTraits.withoutLowCardinality(type).isNullable();
    }

    ColumnChoice around(Optional<LocalDate> day) {
        return new ColumnChoice(name, type, readType, conversion, reason, day, isGiven);
    }

    ColumnChoice asGiven() {
        return new ColumnChoice(name, type, readType, conversion, "As given", usualDay, true);
    }

    ColumnChoice nullable(String why) {
        DataType stored = type instanceof LowCardinalityType dictionary
                ? new LowCardinalityType(TypeTraits.asNullable(dictionary.inner()))
                : TypeTraits.asNullable(type);
        return new ColumnChoice(name, stored, TypeTraits.asNullable(readType), conversion, reason + ". " + why,
                usualDay);
    }

    /** The same conversion, whose result is stored in another type. */
    ColumnChoice storedAs(DataType other, String why) {
        DataType read = TypeTraits.withoutNullable(readType);
        return new ColumnChoice(name, other,
                TypeTraits.withoutLowCardinality(other).isNullable() ? TypeTraits.asNullable(read) : read, conversion,
                why,
                usualDay);
    }
}
