package io.millrace.sql.function;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The number and the types of a function's arguments.
 *
 * @param types a test for each argument; the last one also tests all further arguments
 */
public record Takes(List<Predicate<DataType>> types, int least, int most) {
    public static final Predicate<DataType> TEXT = StringType::isStringLike;
    /** Of up to 64 bits. */
    public static final Predicate<DataType> INTEGER = NumberRules::isInteger;
    /** Also decimals and wide integers. */
    public static final Predicate<DataType> NUMBER = type -> NumberRules.isAnyNumber(type)
            || type instanceof DecimalType;
    /** A date, with or without a time of day. */
    public static final Predicate<DataType> TIME = TimeType::isTime;
    /** DateTime or DateTime64. */
    public static final Predicate<DataType> INSTANT = type -> TimeType.isTime(type) && !(type instanceof DateType);
    /** What can be true, false or NULL. */
    public static final Predicate<DataType> CONDITION = type -> NumberRules.isNumber(TypeTraits.plain(type))
            || NothingType.isNothing(type);
    public static final Predicate<DataType> ARRAY = ArrayType.class::isInstance;
    public static final Predicate<DataType> ANYTHING = type -> true;

    public Takes {
        types = List.copyOf(types);
    }

    @SafeVarargs
    public static Takes takes(Predicate<DataType>... required) {
        List<Predicate<DataType>> types = new ArrayList<>();
        for (Predicate<DataType> type : required) {
            types.add(type);
        }
        return new Takes(types, types.size(), types.size());
    }

    /** An array of such elements, or {@code []}. */
    public static Predicate<DataType> arrayOf(Predicate<DataType> element) {
        return type -> type instanceof ArrayType array
                && (array.element() == NothingType.NOTHING || element.test(array.element()));
    }

    /** One more argument, which may be left out. */
    public Takes optional(Predicate<DataType> type) {
        return new Takes(Stream.concat(types.stream(), Stream.of(type)).toList(), least, most + 1);
    }

    /** The last argument may repeat. */
    public Takes orMore() {
        return new Takes(types, least, Integer.MAX_VALUE);
    }

    public void check(String function, List<Argument> arguments) {
        Signatures.count(function, arguments, least, most);
        for (int i = 0; i < arguments.size(); i++) {
            if (!types.get(Math.min(i, types.size() - 1)).test(arguments.get(i).type())) {
                throw Signatures.illegal(function, arguments, i);
            }
        }
    }
}
