package io.millrace.catalog.definition;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names of tables that somebody may not see, to find them in texts that were written for anybody. Immutable. */
public final class HiddenNames {
    /** What such a text calls the table instead. */
    public static final String SOMETHING = "a table or view that the user may not see";

    private final Set<String> names;

    public HiddenNames(Stream<TableEntry> tables, Principal viewer) {
        names = tables.filter(table -> !viewer.maySee(table.database(), table.name().name()))
                .map(TableEntry::name)
                .filter(name -> !name.name().startsWith(".inner"))
                .flatMap(HiddenNames::spellings)
                .collect(Collectors.toSet());
    }

    private static Stream<String> spellings(QualifiedName name) {
        return Stream.of(name.toString(), SqlText.name(name));
    }

    public boolean areIn(String text) {
        return names.stream().anyMatch(name -> isWordOf(name, text));
    }

    /** Whether it stands there, and not as a piece of a longer name. */
    public static boolean isWordOf(String word, String text) {
        for (int at = text.indexOf(word); at >= 0 && !word.isEmpty(); at = text.indexOf(word, at + 1)) {
            if (!isOfName(text, at - 1) && !isOfName(text, at + word.length())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOfName(String text, int at) {
        return at >= 0 && at < text.length() && (Character.isLetterOrDigit(text.charAt(at)) || text.charAt(at) == '_');
    }
}
