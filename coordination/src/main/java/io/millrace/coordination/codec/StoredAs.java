package io.millrace.coordination.codec;

import java.util.Locale;
import java.util.function.Function;

/**
 * Stores a type as another one. A type names its own conversion in a static field {@code STORED_AS}; a codec can be given others.
 *
 * @param fromStored throws {@link IllegalArgumentException} for a value that stands for nothing
 */
public record StoredAs<T, S>(Class<T> type, Class<S> storedType, Function<T, S> toStored, Function<S, T> fromStored) {
    public static <T> StoredAs<T, String> text(Class<T> type, Function<T, String> format, Function<String, T> parse) {
        return new StoredAs<>(type, String.class, format, parse);
    }

    public static <E extends Enum<E>> StoredAs<E, String> lowerCase(Class<E> type) {
        return text(type, value -> value.name().toLowerCase(Locale.ROOT),
                name -> Enum.valueOf(type, name.toUpperCase(Locale.ROOT)));
    }
}
