package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import java.util.Collections;
import java.util.List;
import org.antlr.v4.runtime.Token;

/**
 * Turns {@code WITH … INSERT INTO t SELECT} into {@code INSERT INTO t WITH … SELECT}. A rule in the grammar would have to look past the
 * WITH of every query.
 */
final class LeadingWith {
    private LeadingWith() {}

    static void move(List<Token> tokens) {
        if (tokens.getFirst().getType() != SqlLexer.WITH) {
            return;
        }
        int insert = -1;
        int depth = 0;
        for (int i = 1; i < tokens.size(); i++) {
            int type = tokens.get(i).getType();
            depth += Tokens.depthChange(type);
            if (depth == 0 && type == SqlLexer.INTO && tokens.get(i - 1).getType() == SqlLexer.INSERT) {
                insert = i - 1;
            } else if (depth == 0 && type == SqlLexer.SELECT) {
                if (insert > 0) {
                    Collections.rotate(tokens.subList(0, i), -insert);
                }
                return;
            }
        }
    }
}
