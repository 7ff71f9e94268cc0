package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.Lexer;
import org.antlr.v4.runtime.Token;

/**
 * A token or a comment of a script, for code that needs to know where things stand in a file.
 *
 * @param start the index of its first char in the script
 */
public record Lexeme(Kind kind, int start, String text) {

    public enum Kind {
        COMMENT, STRING, QUOTED_NAME, SEMICOLON, COMMA, OPENING, CLOSING, OTHER
    }

    public int endExclusive() {
        return start + text.length();
    }

    /** Returns all of a script but its white space. Text that is no SQL gives lexemes too, so this never fails. */
    public static List<Lexeme> allOf(String script) {
        // The lexer counts bytes. With one byte for each char, its positions are those of the string.
        byte[] ascii = new byte[script.length()];
        for (int i = 0; i < ascii.length; i++) {
            char c = script.charAt(i);
            ascii[i] = (byte) (c < 0x80 ? c : Character.isSpaceChar(c) || c == '\uFEFF' ? ' ' : 'x');
        }
        Lexer lexer = Tokens.newLexer(ascii, 0);
        List<Lexeme> all = new ArrayList<>();
        for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
            if (token.getType() != SqlLexer.SPACE) {
                all.add(new Lexeme(kindOf(token), token.getStartIndex(),
                        script.substring(token.getStartIndex(), token.getStopIndex() + 1)));
            }
        }
        return all;
    }

    /** Returns the name that a word or a quoted name stands for. */
    public String name() {
        return kind == Kind.QUOTED_NAME ? LiteralReader.identifier(text) : text;
    }

    private static Kind kindOf(Token token) {
        return switch (token.getType()) {
            case SqlLexer.LINE_COMMENT, SqlLexer.BLOCK_COMMENT -> Kind.COMMENT;
            case SqlLexer.STRING -> Kind.STRING;
            case SqlLexer.BACKQUOTED, SqlLexer.DOUBLE_QUOTED -> Kind.QUOTED_NAME;
            case SqlLexer.SEMICOLON -> Kind.SEMICOLON;
            case SqlLexer.COMMA -> Kind.COMMA;
            case SqlLexer.LPAREN, SqlLexer.LBRACKET -> Kind.OPENING;
            case SqlLexer.RPAREN, SqlLexer.RBRACKET -> Kind.CLOSING;
            default -> Kind.OTHER;
        };
    }
}
