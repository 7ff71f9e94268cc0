package io.millrace.client.sql;

import io.millrace.sql.parser.SqlWords;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names that fit at the cursor. The node is asked at the first Tab that needs its answer. Used by one thread. */
final class NameCompletion {
    private static final Pattern QUALIFIER = Pattern.compile("\\b(\\w++)[`\"]?\\.[`\"]?\\z");
    private static final Pattern PREVIOUS_WORD = Pattern.compile("\\b(\\w++)[\\s=`\"]++\\z");

    private final NodeLookup node;
    private final Map<String, List<String>> answers = new HashMap<>();

    NameCompletion(NodeLookup node) {
        this.node = node;
    }

    /** Call this after a statement, which may have changed tables. */
    void forget() {
        answers.clear();
    }

    /** In order. Case is ignored only if no name begins exactly as typed. */
    List<String> candidates(TypedWord typed, String database) throws ClientFailure, InterruptedException {
        String word = typed.word();
        List<String> found = fitting(typed, SqlText.string(database))
                .filter(name -> name.regionMatches(true, 0, word, 0, word.length()))
                .distinct()
                .sorted()
                .toList();
        List<String> exact = found.stream().filter(name -> name.startsWith(word)).toList();
        return exact.isEmpty() ? found : exact;
    }

    private Stream<String> fitting(TypedWord typed, String database) throws ClientFailure, InterruptedException {
        Matcher qualifier = QUALIFIER.matcher(typed.before());
        if (qualifier.find()) {
            String owner = SqlText.string(qualifier.group(1));
            List<String> members = names("tables WHERE database = " + owner,
                    "columns WHERE table = " + owner + inDatabases(typed, database)).toList();
            return members.isEmpty() ? columns(typed, database) : members.stream(); // empty for an alias
        }
        String tables = "tables WHERE database = " + database;
        Matcher previous = PREVIOUS_WORD.matcher(typed.before());
        List<String> expected = (switch (previous.find() ? previous.group(1).toUpperCase(Locale.ROOT) : "") {
            case "FROM", "JOIN" -> names(tables, "databases", "table_functions");
            case "TABLE", "INTO", "DESCRIBE", "TO", "VIEW" -> names(tables, "databases");
            case "USE", "DATABASE" -> names("databases");
            case "FORMAT" -> names("formats");
            case "ENGINE" -> names("table_engines");
            case "SET", "SETTINGS" -> names("settings");
            default -> Stream.<String> empty();
        }).filter(name -> name.regionMatches(true, 0, typed.word(), 0, typed.word().length())).toList();
        if (!expected.isEmpty()) {
            return expected.stream();
        }
        if (typed.word().isEmpty()) {
            return columns(typed, database);
        }
        boolean isLower = Character.isLowerCase(typed.word().charAt(0));
        Stream<String> keywords = Stream
                .concat(SqlWords.keywords().stream(), Stream.of("OUTFILE", "STDOUT", "COMPRESSION"))
                .map(keyword -> isLower ? keyword.toLowerCase(Locale.ROOT) : keyword);
        return typed.before().isBlank() ? keywords
                : Stream.concat(keywords,
                        Stream.concat(columns(typed, database), names(tables, "functions", "data_type_families")));
    }

    /** Of the tables that the statement names; of the whole database if it names none yet. */
    private Stream<String> columns(TypedWord typed, String database) throws ClientFailure, InterruptedException {
        List<String> named = names(
                "columns WHERE table IN (" + mentioned(typed, "tables") + ")" + inDatabases(typed, database)).toList();
        return named.isEmpty() ? names("columns WHERE database = " + database) : named.stream();
    }

    private String inDatabases(TypedWord typed, String database) throws ClientFailure, InterruptedException {
        return " AND database IN (" + database + ", " + mentioned(typed, "databases") + ")";
    }

    /** As a list for IN. Only names that the node knows are sent: other words may be secrets. */
    private String mentioned(TypedWord typed, String source) throws ClientFailure, InterruptedException {
        Set<String> words = Set.copyOf(List.of(typed.line().split("\\W+", -1)));
        Stream<String> found = names(source)
                .filter(name -> words.contains(name) || typed.line().contains(SqlText.quotedIdentifier(name)));
        return Stream.concat(Stream.of(""), found).map(SqlText::string).collect(Collectors.joining(", "));
    }

    /** @param sources each a system table, perhaps with a condition */
    private Stream<String> names(String... sources) throws ClientFailure, InterruptedException {
        List<String> all = new ArrayList<>();
        for (String source : sources) {
            List<String> names = answers.get(source);
            if (names == null) {
                names = node.rows("SELECT DISTINCT name FROM system." + source)
                        .stream()
                        .map(List::getFirst)
                        .filter(name -> name.chars().noneMatch(Character::isISOControl))
                        .toList();
                answers.put(source, names);
            }
            all.addAll(names);
        }
        return all.stream();
    }
}
