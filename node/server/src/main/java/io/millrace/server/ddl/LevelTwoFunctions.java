package io.millrace.server.ddl;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The names of all functions and table functions of format level 2. The list describes a past release: never add to it. */
final class LevelTwoFunctions {
    private static final String RESOURCE = "level-2-functions.txt";
    private static final List<String> COMBINATORS = List.of("OrNull", "OrDefault", "If", "Distinct", "Array");
    private static final Set<String> LINES = load();

    private LevelTwoFunctions() {}

    static boolean has(String name) {
        return isListed("function", name) || hasAggregate(name);
    }

    private static boolean hasAggregate(String name) {
        return isListed("aggregate", name) || COMBINATORS.stream()
                .anyMatch(suffix -> name.endsWith(suffix)
                        && hasAggregate(name.substring(0, name.length() - suffix.length())));
    }

    private static boolean isListed(String kind, String name) {
        return LINES.contains(kind + " " + name) || LINES.contains(kind + "-any-case " + name.toLowerCase(Locale.ROOT));
    }

    private static Set<String> load() {
        try (InputStream in = Objects.requireNonNull(LevelTwoFunctions.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
