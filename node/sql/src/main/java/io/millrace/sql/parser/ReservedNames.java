package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.List;
import java.util.Set;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

/**
 * Finds reserved words that are names, as ClickHouse takes them where no keyword can stand: {@code SELECT from, join FROM trips}. The
 * grammar would have to try them everywhere; the tokens beside a word nearly always tell.
 */
final class ReservedNames {

    /** They begin no operand. */
    private static final Set<Integer> JOINING = Set.of(SqlLexer.AND, SqlLexer.AS, SqlLexer.BETWEEN, SqlLexer.ELSE,
            SqlLexer.EXCEPT, SqlLexer.FROM, SqlLexer.HAVING, SqlLexer.ILIKE, SqlLexer.IN, SqlLexer.INTERSECT,
            SqlLexer.INTO, SqlLexer.IS, SqlLexer.JOIN, SqlLexer.LIKE, SqlLexer.ON, SqlLexer.OR, SqlLexer.PREWHERE,
            SqlLexer.THEN, SqlLexer.UNION, SqlLexer.USING, SqlLexer.WHEN, SqlLexer.WHERE);

    /** They stand before an operand, so that what follows them tells whether they are names. */
    private static final Set<Integer> LEADING = Set.of(SqlLexer.ALL, SqlLexer.CASE, SqlLexer.DISTINCT, SqlLexer.SELECT,
            SqlLexer.WITH);

    /** An operand or a name follows. */
    private static final Set<Integer> BEFORE_OPERAND = Set.of(SqlLexer.SELECT, SqlLexer.LPAREN, SqlLexer.LBRACKET,
            SqlLexer.DOT, SqlLexer.AS, SqlLexer.EQUALS, SqlLexer.NOT_EQUALS, SqlLexer.LESS, SqlLexer.LESS_OR_EQUALS,
            SqlLexer.GREATER, SqlLexer.GREATER_OR_EQUALS, SqlLexer.PLUS, SqlLexer.MINUS, SqlLexer.SLASH,
            SqlLexer.PERCENT, SqlLexer.CONCAT, SqlLexer.QUESTION, SqlLexer.ARROW, SqlLexer.WHERE, SqlLexer.PREWHERE,
            SqlLexer.HAVING, SqlLexer.ON, SqlLexer.AND, SqlLexer.OR, SqlLexer.WHEN, SqlLexer.THEN, SqlLexer.ELSE);

    /** The name of a table follows. */
    private static final Set<Integer> BEFORE_TABLE = Set.of(SqlLexer.FROM, SqlLexer.JOIN, SqlLexer.INTO);

    /** Before TABLE they make it a keyword; it may also be the name of a column. */
    private static final Set<Integer> BEFORE_WORD_TABLE = Set.of(SqlLexer.CREATE, SqlLexer.REPLACE, SqlLexer.TEMPORARY,
            SqlLexer.ATTACH, SqlLexer.DETACH, SqlLexer.DROP, SqlLexer.ALTER, SqlLexer.RENAME, SqlLexer.TRUNCATE,
            SqlLexer.OPTIMIZE, SqlLexer.DESCRIBE, SqlLexer.DESC, SqlLexer.EXISTS, SqlLexer.INTO);

    /** After a comma or BY a clause may begin, unless the word is followed by what only a name is. */
    private static final Set<Integer> BEFORE_OPERAND_OR_CLAUSE = Set.of(SqlLexer.COMMA, SqlLexer.BY);

    private static final Set<Integer> BEHIND_NAME = Set.of(Token.EOF, SqlLexer.COMMA, SqlLexer.RPAREN,
            SqlLexer.RBRACKET, SqlLexer.DOT, SqlLexer.EQUALS, SqlLexer.NOT_EQUALS, SqlLexer.LESS,
            SqlLexer.LESS_OR_EQUALS, SqlLexer.GREATER, SqlLexer.GREATER_OR_EQUALS, SqlLexer.SLASH, SqlLexer.PERCENT,
            SqlLexer.CONCAT, SqlLexer.DOUBLE_COLON, SqlLexer.QUESTION, SqlLexer.ARROW, SqlLexer.FROM, SqlLexer.AS);

    private ReservedNames() {}

    /** Turns them into identifiers. The last token is the end of the text. */
    static void mark(List<Token> tokens) {
        for (int i = 1; i + 1 < tokens.size(); i++) {
            int word = tokens.get(i).getType();
            int before = tokens.get(i - 1).getType();
            if (isOperand(before, word, tokens.get(i + 1).getType())
                    || JOINING.contains(word) && isBeforeTable(i < 2 ? Token.EOF : tokens.get(i - 2).getType(), before)
                    || word == SqlLexer.NULL && before == SqlLexer.FORMAT) {
                CommonToken name = new CommonToken(tokens.get(i));
                name.setType(SqlLexer.IDENTIFIER);
                tokens.set(i, name);
            }
        }
    }

    private static boolean isOperand(int before, int word, int behind) {
        boolean joining = JOINING.contains(word);
        if (!joining && !LEADING.contains(word)) {
            return false;
        }
        boolean filter = before == SqlLexer.LPAREN && word == SqlLexer.WHERE; // FILTER (WHERE …)
        return BEFORE_OPERAND.contains(before) && (joining && !filter || BEHIND_NAME.contains(behind))
                || BEFORE_OPERAND_OR_CLAUSE.contains(before) && word != SqlLexer.ALL && BEHIND_NAME.contains(behind);
    }

    private static boolean isBeforeTable(int first, int second) {
        return BEFORE_TABLE.contains(second) || second == SqlLexer.TABLE && BEFORE_WORD_TABLE.contains(first)
                || second == SqlLexer.EXISTS && (first == SqlLexer.IF || first == SqlLexer.NOT);
    }
}
