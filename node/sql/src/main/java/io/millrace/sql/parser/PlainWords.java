package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.List;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

/** Words that mean something in one place only, and are names everywhere else, so that the grammar needs no keyword for them. */
final class PlainWords {

    private PlainWords() {}

    static void mark(List<Token> tokens) {
        dropMaterialized(tokens);
        markClone(tokens);
    }

    /** {@code WITH name AS MATERIALIZED (query)} is a hint. ClickHouse too runs the query for each use, unless a setting says otherwise. */
    private static void dropMaterialized(List<Token> tokens) {
        for (int i = 1; i + 2 < tokens.size(); i++) {
            if (tokens.get(i).getType() == SqlLexer.MATERIALIZED && tokens.get(i - 1).getType() == SqlLexer.AS
                    && tokens.get(i + 1).getType() == SqlLexer.LPAREN
                    && List.of(SqlLexer.SELECT, SqlLexer.WITH, SqlLexer.LPAREN).contains(tokens.get(i + 2).getType())) {
                tokens.remove(i);
            }
        }
    }

    /** CLONE stands where the grammar takes EMPTY, before the first AS of CREATE TABLE. The token keeps its text. */
    private static void markClone(List<Token> tokens) {
        if (tokens.stream().limit(5).noneMatch(token -> token.getType() == SqlLexer.TABLE)
                || !List.of(SqlLexer.CREATE, SqlLexer.REPLACE).contains(tokens.getFirst().getType())) {
            return;
        }
        for (int i = 1, depth = 0; i < tokens.size(); depth += Tokens.depthChange(tokens.get(i++).getType())) {
            if (depth == 0 && tokens.get(i).getType() == SqlLexer.AS) {
                // After one of these, the word is the name of a table, a cluster or a column.
                if (isClone(tokens.get(i - 1)) && !List
                        .of(SqlLexer.TABLE, SqlLexer.EXISTS, SqlLexer.DOT, SqlLexer.CLUSTER, SqlLexer.BY, SqlLexer.KEY)
                        .contains(tokens.get(i - 2).getType())) {
                    CommonToken clone = new CommonToken(tokens.get(i - 1));
                    clone.setType(SqlLexer.EMPTY);
                    tokens.set(i - 1, clone);
                }
                return;
            }
        }
    }

    static boolean isClone(Token token) {
        return token.getText().equalsIgnoreCase("CLONE");
    }
}
