package io.millrace.sql.parser;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;
import org.antlr.v4.runtime.Token;

/**
 * {@code INTO OUTFILE 'path' [APPEND | TRUNCATE] [AND STDOUT] [COMPRESSION 'method' [LEVEL n]]}. The client writes the file, so it takes
 * the clause out of the statement. The grammar lacks the clause.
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
        ClauseCursor words = new ClauseCursor(all, "INTO OUTFILE");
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
                return Optional.of(read(words, token.getStartIndex()));
            }
        }
        return Optional.empty();
    }

    private static OutfileClause read(ClauseCursor words, int start) {
        String path = words.string("a file name in single quotes");
        boolean appends = words.take("APPEND");
        boolean truncates = words.take("TRUNCATE");
        if (appends && truncates) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "INTO OUTFILE takes APPEND or TRUNCATE, not both");
        }
        boolean alsoStdout = words.take("AND");
        words.require(!alsoStdout || words.take("STDOUT"), "STDOUT");
        Optional<String> compression = words.compression();
        OptionalInt level = OptionalInt.empty();
        if (compression.isPresent() && words.take("LEVEL")) {
            words.require(words.peek().getText().matches("[0-9]{1,9}"), "a compression level");
            level = OptionalInt.of(Integer.parseInt(words.next().getText()));
        }
        return new OutfileClause(words.withoutClause(start), path,
                appends ? IfExists.APPEND : truncates ? IfExists.TRUNCATE : IfExists.FAIL, alsoStdout,
                compression.orElse("auto"), level);
    }
}
