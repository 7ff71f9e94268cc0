package io.millrace.folders.file;

import io.millrace.sql.parser.Lexeme;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the comments of a statement say about how to change its object.
 *
 * @param compares false if a job may change the totals of the rows
 * @param formerName the name that the object has had
 * @param formerColumns by the name of a column, the name that it has had
 */
public record Directives(History history, boolean compares, Optional<QualifiedName> formerName,
        Map<String, String> formerColumns) {
    static final Directives NONE = new Directives(History.UNSAID, true, Optional.empty(), Map.of());

    private static final Pattern CHOICE = Pattern.compile("(?i)--\\s*(history|compare)\\s*:\\s*(\\w+)\\s*");
    private static final Pattern CHOICE_START = Pattern.compile("(?i)--\\s*(history|compare)\\s*:");
    private static final Pattern RENAMED = Pattern
            .compile("(?i)--\\s*renamed\\s+from:?\\s+((?:`[^`]+`|\\w+)(?:\\.(?:`[^`]+`|\\w+))*)\\s*");

    /** What becomes of the rows that a view's target has, and of those that its source has. */
    public enum History {
        UNSAID,
        /** The target's rows stay as they are. */
        KEEP,
        /** They are computed again from the source. */
        REPROCESS,
        /** A new view adds its history to them. */
        ADD,
        /** As {@link #KEEP}, and a new view gets no history even if its target is empty. */
        NONE;

        public boolean keepsRows() {
            return this == KEEP || this == NONE;
        }
    }

    public Directives {
        formerColumns = Map.copyOf(formerColumns);
    }

    /** @param lexemes of one statement, with the comments before it and on its last line */
    static Directives of(List<Lexeme> lexemes, SourceText source, DdlStatement statement, String database,
            Consumer<Mistake> mistakes) {
        History history = History.UNSAID;
        boolean compares = true;
        Optional<QualifiedName> formerName = Optional.empty();
        Map<String, String> formerColumns = new HashMap<>();
        for (int i = 0; i < lexemes.size(); i++) {
            Lexeme comment = lexemes.get(i);
            if (comment.kind() != Lexeme.Kind.COMMENT) {
                continue;
            }
            Matcher choice = CHOICE.matcher(comment.text());
            Matcher renamed = RENAMED.matcher(comment.text());
            try {
                if (choice.matches() && choice.group(1).equalsIgnoreCase("compare")) {
                    compares = chosen(choice, List.of("yes", "no")).equals("yes");
                } else if (choice.matches()) {
                    require(statement instanceof DdlStatement.CreateMaterializedView,
                            "'-- history' belongs before a materialized view");
                    history = History.valueOf(
                            chosen(choice, List.of("keep", "reprocess", "add", "none")).toUpperCase(Locale.ROOT));
                } else if (renamed.matches()) {
                    require(statement instanceof DdlStatement.CreateTableOrView,
                            "Only a table, a view or a column can be renamed");
                    List<String> parts = Stream.of(renamed.group(1).split("\\.(?=([^`]*`[^`]*`)*[^`]*$)", -1))
                            .map(part -> part.replace("`", ""))
                            .toList();
                    Optional<String> column = columnAt(i, lexemes, source);
                    if (column.isPresent()) {
                        require(((DdlStatement.CreateTableOrView) statement).definition()
                                .columns()
                                .stream()
                                .anyMatch(each -> each.name().equals(column.get())),
                                "'-- renamed from' belongs on the line of a column, or before CREATE");
                        formerColumns.put(column.get(), String.join(".", parts));
                    } else {
                        formerName = Optional
                                .of(QualifiedName.of(parts.size() > 1 ? parts.getFirst() : database, parts.getLast()));
                    }
                } else {
                    // A comment that only begins like a directive was probably meant as one, so it must not be ignored.
                    require(!CHOICE_START.matcher(comment.text()).lookingAt(),
                            "One word stands after the colon of this comment, and nothing may follow the word. Put a remark on a line of its own");
                    require(!renamed.lookingAt(),
                            "One name stands after '-- renamed from', and nothing may follow the name. Put a remark on a line of its own");
                }
            } catch (UserException e) {
                mistakes.accept(new Mistake(source.placeOf(comment.start()), e));
            }
        }
        return new Directives(history, compares, formerName, formerColumns);
    }

    private static String chosen(Matcher choice, List<String> words) {
        String word = choice.group(2).toLowerCase(Locale.ROOT);
        require(words.contains(word), "After '-- " + choice.group(1) + ":' stands one of " + String.join(", ", words)
                + ", and not " + choice.group(2));
        return word;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, message);
        }
    }

    /** A comment at the end of a line is about the column there, and one on a line of its own about the next. Empty outside the list. */
    private static Optional<String> columnAt(int comment, List<Lexeme> lexemes, SourceText source) {
        int depth = 0;
        Lexeme element = null;
        Lexeme previous = null;
        for (Lexeme lexeme : lexemes.subList(0, comment)) {
            if (lexeme.kind() != Lexeme.Kind.COMMENT) {
                if (depth == 1 && previous != null && isBeforeElement(previous)) {
                    element = lexeme;
                }
                depth += lexeme.kind() == Lexeme.Kind.OPENING ? 1 : lexeme.kind() == Lexeme.Kind.CLOSING ? -1 : 0;
                previous = lexeme;
            }
        }
        if (depth == 0 || previous == null) {
            return Optional.empty();
        }
        boolean isOnOwnLine = source.placeOf(previous.start()).line() < source.placeOf(lexemes.get(comment).start())
                .line();
        return (isOnOwnLine
                ? lexemes.stream()
                        .skip(comment)
                        .filter(next -> next.kind() != Lexeme.Kind.COMMENT && next.kind() != Lexeme.Kind.COMMA)
                        .findFirst()
                : Optional.ofNullable(element)).map(Lexeme::name);
    }

    private static boolean isBeforeElement(Lexeme lexeme) {
        return lexeme.kind() == Lexeme.Kind.OPENING || lexeme.kind() == Lexeme.Kind.COMMA;
    }
}
