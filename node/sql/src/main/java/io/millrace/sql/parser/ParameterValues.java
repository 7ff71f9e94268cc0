package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

/** The value in {@code SET param_x = value} is text that gets its type later. So the grammar gets it as a string, whatever its form. */
final class ParameterValues {
    private ParameterValues() {}

    /** The last token is the end of the text. */
    static void mark(List<Token> tokens) {
        if (tokens.getFirst().getType() != SqlLexer.SET || tokens.stream().anyMatch(Tokens::isNoToken)) {
            return;
        }
        for (int i = 3; i + 1 < tokens.size(); i++) {
            if (tokens.get(i - 1).getType() == SqlLexer.EQUALS
                    && tokens.get(i - 2).getText().startsWith(Setting.PARAMETER)) {
                List<Token> value = tokens.subList(i, endOfValue(tokens, i));
                if (!value.isEmpty()) {
                    String text = value.stream()
                            .map(token -> token.getType() == SqlLexer.COMMA ? ", " : token.getText())
                            .collect(Collectors.joining());
                    CommonToken string = new CommonToken(value.getFirst());
                    string.setType(SqlLexer.STRING);
                    string.setText("'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'");
                    value.clear();
                    tokens.add(i, string);
                }
            }
        }
    }

    /** After a word, a number, or a list in brackets; {@code from} for a string and for what is no value. */
    private static int endOfValue(List<Token> tokens, int from) {
        Token first = tokens.get(from);
        if (first.getType() == SqlLexer.MINUS) {
            return isAtom(tokens.get(from + 1)) ? from + 2 : from;
        }
        if (Tokens.depthChange(first.getType()) <= 0) {
            return isAtom(first) ? from + 1 : from;
        }
        int depth = 0;
        for (int i = from; i + 1 < tokens.size(); i++) {
            depth += Tokens.depthChange(tokens.get(i).getType());
            if (depth == 0) {
                return i + 1;
            }
            boolean lacksComma = isItem(tokens.get(i)) && isItem(tokens.get(i + 1));
            if (lacksComma) {
                break;
            }
        }
        return from;
    }

    private static boolean isItem(Token token) {
        return token.getType() == SqlLexer.STRING || isAtom(token);
    }

    private static boolean isAtom(Token token) {
        return token.getType() == SqlLexer.NUMBER || token.getText().matches("\\w+");
    }
}
