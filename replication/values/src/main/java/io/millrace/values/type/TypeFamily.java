package io.millrace.values.type;

import java.util.List;
import java.util.function.Function;

/**
 * The names by which types are written, and how their parameters are read.
 *
 * @param isAnyCase whether the names may be written in any letter case
 * @param parameters reads what follows the name
 */
public record TypeFamily(List<String> names, boolean isAnyCase, Function<DataTypeParser, DataType> parameters) {
    public TypeFamily {
        names = List.copyOf(names);
    }

    /** One type without parameters, by its exact name. */
    public static TypeFamily of(DataType type) {
        return named(type.text(), parser -> type);
    }

    public static TypeFamily named(String name, Function<DataTypeParser, DataType> parameters) {
        return new TypeFamily(List.of(name), false, parameters);
    }

    public static TypeFamily anyCase(Function<DataTypeParser, DataType> parameters, String... names) {
        return new TypeFamily(List.of(names), true, parameters);
    }
}
