package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.antlr.v4.runtime.Token;

/**
 * {@code INSERT … FROM INFILE 'path' [COMPRESSION 'method']}. The client reads the file. The grammar lacks the clause.
 *
 * @param statement without the clause; it ends with the name of its format, if it has one
 * @param compression in lower case; {@code auto} if not given
 */
public record InfileClause(String statement, String path, String compression, boolean hasFormat) {
    /** @throws UserException SYNTAX_ERROR if the clause is there and is wrong */
    public static Optional<InfileClause> find(String statement) {
        ClauseCursor words = new ClauseCursor(Tokens.read(statement.getBytes(StandardCharsets.UTF_8), 0),
                "FROM INFILE");
        boolean isInsert = words.take("INSERT");
        while (isInsert && words.peek().getType() != Token.EOF) {
            Token token = words.next();
            // Without a string after it, infile is the name of a table.
            if (token.getType() == SqlLexer.FROM && words.take("INFILE") && words.peek().getType() == SqlLexer.STRING) {
                return Optional.of(read(words, token.getStartIndex()));
            }
        }
        return Optional.empty();
    }

    private static InfileClause read(ClauseCursor words, int start) {
        String path = words.string("a file name in single quotes");
        String compression = words.compression().orElse("auto");
        String rest = words.withoutClause(start);
        while (words.peek().getType() != Token.EOF) {
            if (words.next().getType() == SqlLexer.FORMAT) {
                words.require(words.peek().getType() != Token.EOF, "the name of a format");
                int end = words.next().getStopIndex() + 1; // a comment after it would be taken for data
                words.require(words.peek().getType() == Token.EOF, "the end of the query");
                return new InfileClause(
                        new String(rest.getBytes(StandardCharsets.UTF_8), 0, end, StandardCharsets.UTF_8), path,
                        compression, true);
            }
        }
        return new InfileClause(rest, path, compression, false);
    }
}
