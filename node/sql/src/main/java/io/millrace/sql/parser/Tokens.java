package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Lexer;
import org.antlr.v4.runtime.Token;

/**
 * The tokens of one statement. Reading stops at a semicolon, at the first byte that is no token, and where the inline
 * data of an INSERT start.
 *
 * @param tokens without comments and spaces; the last is {@link Token#EOF}, or what is no token followed by it
 * @param dataOffset where inline data start, -1 if the statement has none
 */
record Tokens(byte[] text, List<Token> tokens, int dataOffset) {

    static Tokens read(byte[] text, int from) {
        Lexer lexer = newLexer(text, from);
        List<Token> tokens = new ArrayList<>();
        int dataOffset = -1;
        int depth = 0;
        List<Token> leadingWith = List.of();
        boolean insertHead = false;
        boolean readsInput = false;
        int end = text.length;
        while (true) {
            Token token = lexer.nextToken();
            int type = token.getType();
            if (token.getChannel() != Token.DEFAULT_CHANNEL) {
                continue;
            }
            if (type == Token.EOF || type == SqlLexer.SEMICOLON) {
                end = type == Token.EOF ? text.length : token.getStartIndex();
                break;
            }
            tokens.add(token);
            joinUnclosedComment(tokens);
            // The grammar refuses an at sign, but it may stand in the name of a user.
            if (isNoToken(tokens.getLast()) && !token.getText().equals("@")) {
                break;
            }
            if (tokens.size() == 1) {
                insertHead = type == SqlLexer.INSERT;
            }
            if (depth == 0 && type == SqlLexer.INTO && tokens.getFirst().getType() == SqlLexer.WITH
                    && tokens.get(tokens.size() - 2).getType() == SqlLexer.INSERT) {
                List<Token> with = tokens.subList(0, tokens.size() - 2);
                leadingWith = List.copyOf(with);
                with.clear();
                insertHead = true;
            }
            depth += depthChange(type);
            readsInput |= opensInput(tokens);
            if (readsInput && depth == 0 && namesFormat(tokens)) {
                end = token.getStopIndex() + 1;
                dataOffset = skipLineEnd(text, end);
                break;
            }
            if (insertHead && depth == 0 && tokens.size() > 2) {
                insertHead = type != SqlLexer.SELECT && type != SqlLexer.WITH || followsName(tokens, 2);
                insertHead &= !token.getText().equalsIgnoreCase("INFILE")
                        || tokens.get(tokens.size() - 2).getType() != SqlLexer.FROM;
                if (endsInsertHead(tokens)) {
                    end = token.getStopIndex() + 1;
                    dataOffset = type == SqlLexer.VALUES ? end : skipLineEnd(text, end);
                    break;
                }
            }
        }
        putBeforeSelect(leadingWith, tokens);
        tokens.add(endToken(tokens, end));
        ParameterValues.mark(tokens);
        DescendingKeys.mark(tokens);
        ReservedNames.mark(tokens);
        PlainWords.mark(tokens);
        return new Tokens(text, List.copyOf(tokens), dataOffset);
    }

    static Lexer newLexer(byte[] text, int from) {
        Lexer lexer = new StatementLexer(text, from);
        lexer.removeErrorListeners();
        return lexer;
    }

    static boolean isNoToken(Token token) {
        return switch (token.getType()) {
            case SqlLexer.UNKNOWN, SqlLexer.UNCLOSED_STRING, SqlLexer.UNCLOSED_BACKQUOTED,
                    SqlLexer.UNCLOSED_DOUBLE_QUOTED, SqlLexer.UNCLOSED_COMMENT ->
                true;
            default -> false;
        };
    }

    /** A comment without end reads as a division and a star; in a text that can be read those never touch. */
    private static void joinUnclosedComment(List<Token> tokens) {
        int last = tokens.size() - 1;
        if (last > 0 && tokens.get(last).getType() == SqlLexer.STAR
                && tokens.get(last - 1).getType() == SqlLexer.SLASH
                && tokens.get(last - 1).getStopIndex() + 1 == tokens.get(last).getStartIndex()) {
            CommonToken comment = new CommonToken(tokens.get(last - 1));
            comment.setType(SqlLexer.UNCLOSED_COMMENT);
            comment.setStopIndex(tokens.get(last).getStopIndex());
            tokens.removeLast();
            tokens.set(last - 1, comment);
        }
    }

    /** {@code input(} as a table in an INSERT. */
    private static boolean opensInput(List<Token> tokens) {
        int last = tokens.size() - 1;
        if (last < 4 || tokens.get(last).getType() != SqlLexer.LPAREN
                || tokens.getFirst().getType() != SqlLexer.INSERT) {
            return false;
        }
        int before = tokens.get(last - 2).getType();
        return (before == SqlLexer.FROM || before == SqlLexer.JOIN || before == SqlLexer.COMMA)
                && tokens.get(last - 1).getText().equals("input");
    }

    /** {@code FORMAT name} at the end of a query. A column called format is followed by a keyword or a sign. */
    private static boolean namesFormat(List<Token> tokens) {
        int name = tokens.getLast().getType();
        return tokens.get(tokens.size() - 2).getType() == SqlLexer.FORMAT
                && (name == SqlLexer.IDENTIFIER || name == SqlLexer.VALUES);
    }

    /** {@code VALUES} or {@code FORMAT name}, where they are no part of the table's name. */
    private static boolean endsInsertHead(List<Token> tokens) {
        if (tokens.getLast().getType() == SqlLexer.VALUES) {
            return !followsName(tokens, 2);
        }
        return tokens.size() > 3 && tokens.get(tokens.size() - 2).getType() == SqlLexer.FORMAT
                && !followsName(tokens, 3) && isWord(tokens.getLast());
    }

    /** Whether the token {@code back} from the end opens a name, so that the next one is part of it. */
    private static boolean followsName(List<Token> tokens, int back) {
        return switch (tokens.get(tokens.size() - back).getType()) {
            case SqlLexer.INTO, SqlLexer.TABLE, SqlLexer.DOT, SqlLexer.EQUALS -> true;
            default -> false;
        };
    }

    private static boolean isWord(Token token) {
        int first = token.getText().charAt(0);
        return Character.isLetterOrDigit(first) || first == '_' || first == '`' || first == '"';
    }

    static int depthChange(int type) {
        return switch (type) {
            case SqlLexer.LPAREN, SqlLexer.LBRACKET, SqlLexer.LBRACE -> 1;
            case SqlLexer.RPAREN, SqlLexer.RBRACKET, SqlLexer.RBRACE -> -1;
            default -> 0;
        };
    }

    /** After FORMAT come blanks and at most one end of line; what follows is data, whatever it looks like. */
    private static int skipLineEnd(byte[] text, int from) {
        int at = from;
        while (at < text.length && (text[at] == ' ' || text[at] == '\t')) {
            at++;
        }
        if (at + 1 < text.length && text[at] == '\r' && text[at + 1] == '\n') {
            return at + 2;
        }
        return at < text.length && text[at] == '\n' ? at + 1 : at;
    }

    private static Token endToken(List<Token> tokens, int at) {
        CommonToken end = new CommonToken(Token.EOF, "<EOF>");
        end.setStartIndex(at);
        end.setStopIndex(at - 1);
        end.setTokenIndex(tokens.size());
        return end;
    }

    /**
     * Turns {@code WITH … INSERT INTO t SELECT} into {@code INSERT INTO t WITH … SELECT}. A rule in the grammar would have to look past
     * the WITH of every query. An INSERT of data has no SELECT, and cannot use the names of the WITH, which is then left out.
     */
    private static void putBeforeSelect(List<Token> with, List<Token> insert) {
        int depth = 0;
        for (int i = 0; i < insert.size() && !with.isEmpty(); i++) {
            int type = insert.get(i).getType();
            if (depth == 0 && type == SqlLexer.SELECT) {
                insert.addAll(i, with);
                return;
            }
            depth += depthChange(type);
        }
        if (insert.stream().anyMatch(token -> token.getType() == SqlLexer.SELECT)) {
            insert.addAll(0, with); // the grammar refuses it, so a query in parentheses cannot silently lose its WITH
        }
    }
}
