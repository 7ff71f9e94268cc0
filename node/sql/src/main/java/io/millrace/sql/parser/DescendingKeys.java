package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import java.util.List;
import java.util.Set;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

/**
 * Finds DESC in the sorting key of a table. The grammar reads a key as an expression, which can have a name but no direction, so the
 * word is handed to it as the name of its element: {@code (at DESC, id)} as {@code (at AS DESC, id)}.
 */
final class DescendingKeys {
    /** The alias that stands for DESC; nobody can write it. */
    private static final String MARK = "\0DESC";

    private static final Set<Integer> BEFORE_ELEMENT = Set.of(SqlLexer.BY, SqlLexer.COMMA, SqlLexer.LPAREN);

    private DescendingKeys() {}

    /** The last token is the end of the text. */
    static void mark(List<Token> tokens) {
        int first = tokens.getFirst().getType();
        if (first != SqlLexer.CREATE && first != SqlLexer.REPLACE) {
            return;
        }
        int depth = 0;
        int keyDepth = -1; // of the key's elements; -1 outside of it
        for (int i = 1; i + 1 < tokens.size(); i++) {
            int type = tokens.get(i).getType();
            depth += Tokens.depthChange(type);
            if (depth == 0 && (type == SqlLexer.AS || type == SqlLexer.SELECT)) {
                return; // the query has an ORDER BY of its own
            }
            if (depth == 0 && type == SqlLexer.BY) {
                boolean isSorting = tokens.get(i - 1).getType() == SqlLexer.ORDER;
                keyDepth = !isSorting ? -1 : isList(tokens, i + 1) ? 1 : 0;
            } else if (type == SqlLexer.DESC && depth == keyDepth
                    && !BEFORE_ELEMENT.contains(tokens.get(i - 1).getType())) {
                CommonToken as = new CommonToken(tokens.get(i));
                as.setType(SqlLexer.AS);
                CommonToken mark = new CommonToken(tokens.get(i));
                mark.setType(SqlLexer.IDENTIFIER);
                mark.setText(MARK);
                tokens.set(i, mark);
                tokens.add(i++, as);
            }
        }
    }

    private static boolean isList(List<Token> tokens, int at) {
        boolean isTuple = tokens.get(at).getText().equals("tuple") && at + 1 < tokens.size();
        return tokens.get(isTuple ? at + 1 : at).getType() == SqlLexer.LPAREN;
    }

    /** An element of a key as the grammar has read it. */
    static DdlStatement.KeyElement read(Expression element) {
        return element instanceof Expression.Aliased named && named.alias().equals(MARK)
                ? new DdlStatement.KeyElement(named.expression(), true)
                : new DdlStatement.KeyElement(element, false);
    }
}
