package io.millrace.folders.file;

import io.millrace.sql.parser.Lexeme;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the place in a file that an error about one of its statements means. Immutable. */
public final class StatementPlaces {
    private static final Pattern QUOTED_WORD = Pattern.compile("['`](?:[^'`\\s]*\\.)?([^'`\\s.]+)['`]");
    private static final Pattern END_OF_SUBJECT = Pattern.compile("\\. | in scope |[,;(] ");

    private final SourceText source;
    private final List<Lexeme> tokens;

    StatementPlaces(SourceText source, List<Lexeme> tokens) {
        this.source = source;
        this.tokens = List.copyOf(tokens);
    }

    public Place start() {
        return source.placeOf(tokens.getFirst().start());
    }

    /**
     * Returns the place of the word that an error names, or else the statement's start. Syntax trees have no positions, so the message
     * is all there is to go by.
     *
     * @param ownNames the words that name the statement's object, which many messages have besides
     */
    Place of(UserException error, Set<String> ownNames) {
        String subject = END_OF_SUBJECT.split(String.valueOf(error.getMessage()), 2)[0];
        Stream<String> quoted = QUOTED_WORD.matcher(subject).results().map(found -> found.group(1));
        return Stream.concat(quoted, List.of(subject.split("\\W+", -1)).reversed().stream())
                .filter(word -> word.length() > 1 && !ownNames.contains(word))
                .flatMap(word -> tokens.stream()
                        .filter(token -> token.name().equals(word) || token.text().equals("'" + word + "'"))
                        .limit(1))
                .findFirst()
                .map(token -> source.placeOf(token.start()))
                .orElseGet(this::start);
    }
}
