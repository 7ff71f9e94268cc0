package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The functions and table functions that each released format level added. The lists describe past releases: never add to them. */
final class ReleasedFunctions {
    private static final Map<String, Integer> COMBINATORS = new HashMap<>();
    private static final Map<String, Integer> LINES = new HashMap<>();

    static {
        // Levels 1 and 2 share a list.
        add(FormatLevel.FIRST, "level-2-functions.txt", "OrNull", "OrDefault", "If", "Distinct", "Array");
        add(FormatLevel.THIRD, "level-3-functions.txt", "ForEach", "Map", "Resample", "Merge", "SimpleState", "State");
        add(FormatLevel.FOURTH, "level-4-functions.txt");
        add(FormatLevel.FIFTH, "level-5-functions.txt");
    }

    private ReleasedFunctions() {}

    /** The least level that has the function; the newest if no list has it. */
    static int levelOf(String name) {
        return Math.min(listedLevel("function", name), aggregateLevel(name));
    }

    private static int aggregateLevel(String name) {
        return COMBINATORS.entrySet()
                .stream()
                .filter(suffix -> name.endsWith(suffix.getKey()))
                .mapToInt(suffix -> Math.max(suffix.getValue(),
                        aggregateLevel(name.substring(0, name.length() - suffix.getKey().length()))))
                .reduce(listedLevel("aggregate", name), Math::min);
    }

    private static int listedLevel(String kind, String name) {
        return Math.min(LINES.getOrDefault(kind + " " + name, FormatLevel.CURRENT),
                LINES.getOrDefault(kind + "-any-case " + name.toLowerCase(Locale.ROOT), FormatLevel.CURRENT));
    }

    private static void add(int level, String resource, String... combinators) {
        Stream.of(combinators).forEach(suffix -> COMBINATORS.put(suffix, level));
        ReleaseLists.lines(resource).forEach(line -> LINES.put(line, level));
    }
}
