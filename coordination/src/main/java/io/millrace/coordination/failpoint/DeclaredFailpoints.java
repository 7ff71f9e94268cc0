package io.millrace.coordination.failpoint;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/** A protocol declares the names of its failpoints as the public constants of one class. */
public final class DeclaredFailpoints {
    private DeclaredFailpoints() {}

    public static List<String> in(Class<?> declaration) {
        return Stream.of(declaration.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == String.class)
                .map(DeclaredFailpoints::text)
                .sorted()
                .toList();
    }

    private static String text(Field field) {
        try {
            return String.valueOf(field.get(null));
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(field + " is public", impossible);
        }
    }
}
