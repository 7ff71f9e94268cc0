package io.millrace.values.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Which field of a struct belongs to which element of a Tuple, when their names are not simply equal. Names are <i>alike</i> if they
 * differ only in case and underscores, as {@code first_name} and {@code FirstName} do.
 */
public final class FieldOrder {
    private FieldOrder() {}

    /** Whether each element may take the field at its position: there are as many, and no name is like that at another position. */
    public static boolean isByPosition(List<String> elements, List<String> fields) {
        List<String> folded = folded(fields);
        return elements.size() == fields.size() && IntStream.range(0, elements.size()).allMatch(i -> {
            String name = fold(elements.get(i));
            return name.equals(folded.get(i)) || !folded.contains(name);
        });
    }

    /** Whether the names say that a pair, which is to be the entry of a Map, has its value before its key. */
    public static boolean isValueFirst(List<String> fields) {
        return fields.size() == 2 && !isByPosition(List.of("key", "value"), fields);
    }

    /** For each element the position of the field with its name, or else of the only other field with a name like it, or else -1. */
    public static int[] byName(List<String> elements, List<String> fields) {
        int[] order = elements.stream().mapToInt(fields::indexOf).toArray();
        List<String> free = folded(fields);
        IntStream.of(order).filter(field -> field >= 0).forEach(field -> free.set(field, "_")); // no folded name has one
        for (int i = 0; i < order.length; i++) {
            String name = fold(elements.get(i));
            if (order[i] < 0 && free.indexOf(name) == free.lastIndexOf(name)) {
                order[i] = free.indexOf(name);
            }
        }
        return order;
    }

    private static List<String> folded(List<String> names) {
        return new ArrayList<>(names.stream().map(FieldOrder::fold).toList());
    }

    private static String fold(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
