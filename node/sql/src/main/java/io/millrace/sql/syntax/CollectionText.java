package io.millrace.sql.syntax;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lists in statements about named collections, as text. */
final class CollectionText {
    private CollectionText() {}

    static String entries(List<DdlStatement.CollectionEntry> entries) {
        return entries.stream()
                .map(entry -> key(entry.key()) + " = " + SqlText.literal(entry.value())
                        + (entry.overridable() == null ? ""
                                : entry.overridable() ? " OVERRIDABLE" : " NOT OVERRIDABLE"))
                .collect(Collectors.joining(", "));
    }

    static String changes(DdlStatement.AlterNamedCollection alter) {
        return (alter.set().isEmpty() ? "" : " SET " + entries(alter.set())) + (alter.deleted().isEmpty() ? ""
                : alter.deleted().stream().map(CollectionText::key).collect(Collectors.joining(", ", " DELETE ", "")));
    }

    private static String key(String key) {
        return Stream.of(key.split("\\.", -1))
                .allMatch(part -> !part.isEmpty() && SqlText.identifier(part).equals(part)) ? key
                        : SqlText.identifier(key);
    }
}
