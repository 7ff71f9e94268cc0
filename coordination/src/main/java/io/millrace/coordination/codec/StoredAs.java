package io.millrace.coordination.codec;

import java.lang.reflect.Type;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Stores a type as another one. A type names its own conversion in a static field {@code STORED_AS}; a codec can be given others.
 *
 * @param fromStored throws {@link IllegalArgumentException} for a value that stands for nothing
 */
public record StoredAs<T, S>(Class<T> type, Type storedType, Function<T, S> toStored, Function<S, T> fromStored) {
    private record Texts(SortedMap<String, String> byName) {}

    public StoredAs(Class<T> type, Class<S> storedType, Function<T, S> toStored, Function<S, T> fromStored) {
        this(type, (Type) storedType, toStored, fromStored);
    }

    /** As texts by name, in the order of the names. */
    public static <T> StoredAs<T, Map<String, String>> map(Class<T> type, Function<T, Map<String, String>> toMap,
            Function<Map<String, String>, T> fromMap) {
        return new StoredAs<>(type, Texts.class.getRecordComponents()[0].getGenericType(),
                toMap.andThen(TreeMap::new), fromMap);
    }

    public static <T> StoredAs<T, String> text(Class<T> type, Function<T, String> format, Function<String, T> parse) {
        return new StoredAs<>(type, String.class, format, parse);
    }

    public static <E extends Enum<E>> StoredAs<E, String> lowerCase(Class<E> type) {
        return text(type, value -> value.name().toLowerCase(Locale.ROOT),
                name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT)));
    }
}
