package io.millrace.folders.file;

import io.millrace.database.statement.MixedSettings;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.parser.ErrorPosition;
import io.millrace.sql.parser.Lexeme;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * What the files of a folder declare.
 *
 * @param declarations in the order of the paths, and then of the files
 * @param brokenNames the names that statements with mistakes seem to declare. Errors of others that use them would only be noise
 */
public record FolderFiles(Map<ObjectName, Declaration> declarations, List<Mistake> mistakes, Set<String> brokenNames) {
    private static final Set<String> WORDS_BEFORE_NAME = Set.of("OR", "REPLACE", "TEMPORARY", "MATERIALIZED", "TABLE",
            "VIEW", "DICTIONARY",
            "DATABASE", "FUNCTION", "NAMED", "COLLECTION", "IF", "NOT", "EXISTS");

    /**
     * @param texts by path
     * @param database for names without one
     */
    public static FolderFiles read(SortedMap<String, String> texts, Map<String, String> variables, String database) {
        FolderFiles files = new FolderFiles(new LinkedHashMap<>(), new ArrayList<>(), new HashSet<>());
        texts.forEach((path, text) -> {
            SourceText source = new SourceText(path, text, variables, files.mistakes::add);
            statementsOf(source).forEach(lexemes -> files.add(lexemes, source, database));
        });
        return new FolderFiles(Collections.unmodifiableMap(files.declarations), List.copyOf(files.mistakes),
                Set.copyOf(files.brokenNames));
    }

    /** A comment belongs to the next statement, unless it stands on the line of a semicolon. */
    private static List<List<Lexeme>> statementsOf(SourceText source) {
        List<List<Lexeme>> statements = new ArrayList<>();
        List<Lexeme> open = new ArrayList<>();
        int lineOfSemicolon = 0;
        for (Lexeme lexeme : Lexeme.allOf(source.text())) {
            if (lexeme.kind() == Lexeme.Kind.SEMICOLON) {
                statements.add(open);
                open = new ArrayList<>();
                lineOfSemicolon = source.placeOf(lexeme.start()).line();
            } else if (open.isEmpty() && lexeme.kind() == Lexeme.Kind.COMMENT
                    && source.placeOf(lexeme.start()).line() == lineOfSemicolon) {
                statements.getLast().add(lexeme);
            } else {
                open.add(lexeme);
            }
        }
        statements.add(open);
        return statements;
    }

    private void add(List<Lexeme> lexemes, SourceText source, String database) {
        List<Lexeme> tokens = lexemes.stream().filter(lexeme -> lexeme.kind() != Lexeme.Kind.COMMENT).toList();
        if (tokens.isEmpty()) {
            return;
        }
        int start = tokens.getFirst().start();
        int end = tokens.getLast().endExclusive();
        if (source.hasGapIn(start, end)) {
            noteBroken(tokens);
            return;
        }
        StatementPlaces places = new StatementPlaces(source, tokens);
        String text = source.text().substring(start, end);
        try {
            ParsedStatement parsed = MixedSettings.separate(parse(text, places.start()));
            ObjectName object = ObjectName.createdBy(parsed.statement(), database)
                    .orElseThrow(() -> new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                            "A folder has only CREATE statements of databases, tables, views, dictionaries, functions and named collections."
                                    + " To change an object, edit its statement; to drop it, remove that"));
            DdlStatement statement = (DdlStatement) parsed.statement();
            requireNoRows(statement);
            Declaration first = declarations.putIfAbsent(object, new Declaration(object, statement, parsed.settings(),
                    Directives.of(lexemes, source, statement, database, mistakes::add), places));
            if (first != null) {
                mistakes.add(Mistake.of(places.start(), ErrorCode.TABLE_ALREADY_EXISTS,
                        "This declares " + object + " again. It is also at " + first.places().start()));
            }
        } catch (UserException e) {
            mistakes.add(new Mistake(e.getCause() instanceof ErrorPosition position
                    ? source.placeOf(start + charsBefore(position, text, places.start()))
                    : places.start(), e));
            noteBroken(tokens);
        }
    }

    /** A syntax error names a line and a column, and they must be those of the file. */
    private static ParsedStatement parse(String text, Place start) {
        try {
            return SqlParser.parse(text);
        } catch (UserException e) {
            return SqlParser.parse(marginOf(start) + text);
        }
    }

    private static String marginOf(Place start) {
        return "\n".repeat(start.line() - 1) + " ".repeat(start.column() - 1);
    }

    private static int charsBefore(ErrorPosition position, String text, Place start) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new String(bytes, 0, Math.clamp(position.offsetBytes() - marginOf(start).length(), 0, bytes.length),
                StandardCharsets.UTF_8).length();
    }

    /** After a kill, nothing could tell whether such a table has got its rows. */
    private static void requireNoRows(DdlStatement statement) {
        if (statement instanceof DdlStatement.CreateTable table
                && (table.as() instanceof DdlStatement.CreateSource.OfQuery(_, boolean fills) && fills
                        || table.as() instanceof DdlStatement.CreateSource.OfTable(_, boolean clones) && clones)) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "A folder inserts no rows. Write EMPTY AS SELECT or AS for the columns alone, or declare a materialized view");
        }
    }

    private void noteBroken(List<Lexeme> tokens) {
        List<Lexeme> rest = tokens.stream()
                .skip(1)
                .dropWhile(token -> WORDS_BEFORE_NAME.contains(token.text().toUpperCase(Locale.ROOT)))
                .limit(3)
                .toList();
        if (!rest.isEmpty() && tokens.getFirst().text().equalsIgnoreCase("CREATE")) {
            brokenNames.add(rest.get(rest.size() == 3 && rest.get(1).text().equals(".") ? 2 : 0).name());
        }
    }
}
