package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.antlr.v4.runtime.Token;

/**
 * {@code INTO OUTFILE 'path' [APPEND | TRUNCATE] [AND STDOUT] [COMPRESSION 'method' [LEVEL n]]}. The client writes the file, so it takes
 * the clause out of the statement. A node refuses the clause.
 *
 * @param statement with spaces in place of the clause, so that positions in errors stay right
 * @param compression in lower case; {@code auto} if not given
 */
public record OutfileClause(String statement, String path, IfExists ifExists, boolean alsoStdout, String compression,
        OptionalInt level) {
    /** What to do when the file exists. */
    public enum IfExists {
        FAIL, APPEND, TRUNCATE
    }

    /** @throws UserException SYNTAX_ERROR or BAD_ARGUMENTS if the clause is there and is wrong */
    public static Optional<OutfileClause> find(String statement) {
        Tokens all = Tokens.read(statement.getBytes(StandardCharsets.UTF_8), 0);
        Cursor words = new Cursor(all.tokens());
        int depth = 0;
        while (words.peek().getType() != Token.EOF) {
            if (words.take("INSERT")) {
                if (words.take("INTO")) {
                    break; // a table may be named outfile
                }
                continue;
            }
            Token token = words.next();
            depth += Tokens.depthChange(token.getType());
            if (depth == 0 && token.getText().equalsIgnoreCase("INTO") && words.take("OUTFILE")) {
                return Optional.of(read(words, all.text(), token.getStartIndex()));
            }
        }
        return Optional.empty();
    }

    private static OutfileClause read(Cursor words, byte[] text, int start) {
        String path = words.string("a file name in single quotes");
        boolean appends = words.take("APPEND");
        boolean truncates = words.take("TRUNCATE");
        if (appends && truncates) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "INTO OUTFILE takes APPEND or TRUNCATE, not both");
        }
        boolean alsoStdout = words.take("AND");
        words.require(!alsoStdout || words.take("STDOUT"), "STDOUT");
        String compression = "auto";
        OptionalInt level = OptionalInt.empty();
        if (words.take("COMPRESSION")) {
            compression = words.string("a compression method in single quotes").toLowerCase(Locale.ROOT);
            if (words.take("LEVEL")) {
                words.require(words.peek().getText().matches("[0-9]{1,9}"), "a compression level");
                level = OptionalInt.of(Integer.parseInt(words.next().getText()));
            }
        }
        Token after = words.peek();
        words.require(after.getType() == Token.EOF || words.take("FORMAT") || words.take("SETTINGS"),
                "FORMAT, SETTINGS or the end of the query");
        for (int i = start; i < after.getStartIndex(); i++) {
            if (text[i] != '\n') {
                text[i] = ' ';
            }
        }
        return new OutfileClause(new String(text, StandardCharsets.UTF_8).stripTrailing(), path,
                appends ? IfExists.APPEND : truncates ? IfExists.TRUNCATE : IfExists.FAIL, alsoStdout, compression,
                level);
    }

    private static final class Cursor {
        private final List<Token> tokens;
        private int at;

        Cursor(List<Token> tokens) {
            this.tokens = tokens;
        }

        Token peek() {
            return tokens.get(at);
        }

        Token next() {
            return tokens.get(at++);
        }

        boolean take(String word) {
            boolean isNext = peek().getText().equalsIgnoreCase(word);
            if (isNext) {
                at++;
            }
            return isNext;
        }

        String string(String expected) {
            require(peek().getType() == SqlLexer.STRING, expected);
            return LiteralReader.text(next().getText());
        }

        void require(boolean holds, String expected) {
            if (!holds) {
                throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error in INTO OUTFILE at position "
                        + (peek().getStartIndex() + 1) + ": expected " + expected);
            }
        }
    }
}
