package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.antlr.v4.runtime.Token;

/** Reads a clause that is for the client, and that the grammar does not have. */
final class ClauseCursor {
    private final List<Token> tokens;
    private final byte[] text;
    private final String clause;
    private int at;

    ClauseCursor(Tokens all, String clause) {
        this.tokens = all.tokens();
        this.text = all.text();
        this.clause = clause;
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

    /** Ends the clause here. Returns the statement with spaces in its place, so that positions in errors stay right. */
    String withoutClause(int start) {
        Token after = peek();
        require(after.getType() == Token.EOF || after.getText().matches("(?i)FORMAT|SETTINGS"),
                "FORMAT, SETTINGS or the end of the query");
        for (int i = start; i < after.getStartIndex(); i++) {
            if (text[i] != '\n') {
                text[i] = ' ';
            }
        }
        return new String(text, StandardCharsets.UTF_8).stripTrailing();
    }

    /** In lower case; empty if COMPRESSION does not come next. */
    Optional<String> compression() {
        return take("COMPRESSION")
                ? Optional.of(string("a compression method in single quotes").toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    void require(boolean holds, String expected) {
        if (!holds) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error in " + clause + " at position "
                    + (peek().getStartIndex() + 1) + ": expected " + expected);
        }
    }
}
