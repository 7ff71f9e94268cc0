package io.millrace.sql.rule;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberRules;

/** What rules know about the keys of groups, partitions and joins. */
final class Keys {
    private Keys() {}

    /** Whether no function can tell two equal keys apart, as division does with the floats 0 and -0. */
    static boolean isExact(DataType type) {
        return !TypeTraits.contains(type, NumberRules::isFloating) && !hasAnyType(type);
    }

    /** Whether each value may have a type of its own. */
    static boolean hasAnyType(DataType type) {
        return SchemalessType.isIn(type) || TypeTraits.contains(type, MixedType.class::isInstance);
    }
}
