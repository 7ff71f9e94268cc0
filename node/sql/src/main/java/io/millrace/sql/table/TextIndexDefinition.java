package io.millrace.sql.table;

import io.millrace.sql.function.string.Tokenizer;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
* What a text index says about searches in its expression. It holds whether or not a query uses the index, and whether or not parts have it.
*
* @param expression reads only stored columns
* @param columns the columns that it reads
* @param hasArrays whether its values are arrays of texts
* @param preprocessor reads only {@code expression}, which stands for one text there
*/
public record TextIndexDefinition(String name, Expression expression, Set<String> columns, boolean hasArrays,
        Tokenizer tokenizer,
        @Nullable Expression preprocessor) {

    private static final String ELEMENT = "_indexed_text";

    public TextIndexDefinition {
        columns = Set.copyOf(columns);
    }

    /** Whether the index on the first argument decides what the call means. A call that names its tokenizer follows no index. */
    public static boolean isFollowedBy(Expression.FunctionCall call) {
        return call.arguments().size() == 2
                && List.of("hasAnyTokens", "hasAllTokens", "hasToken").contains(call.name());
    }

    /**
    * The arguments with which a function that {@linkplain #isFollowedBy follows the index} gives its answer without knowing the index. As in
    * ClickHouse, an array of needles is not preprocessed, and hasToken follows only an index of words.
    */
    public List<Expression> argumentsOf(String function, Expression texts, Expression needles, boolean isNeedleArray) {
        boolean hasWords = tokenizer.equals(Tokenizer.WORDS);
        if (function.equals("hasToken") && !hasWords) {
            return List.of(texts, needles);
        }
        Expression wanted = isNeedleArray ? needles : preprocessedText(needles);
        return hasWords ? List.of(preprocessed(texts), wanted)
                : List.of(preprocessed(texts), wanted, new Literal.StringLiteral(tokenizer.text()));
    }

    /** What the tokenizer gets of a value of the expression. */
    public Expression preprocessed(Expression value) {
        return !hasArrays || preprocessor == null ? preprocessedText(value)
                : Expression.FunctionCall.of("arrayMap",
                        new Expression.Lambda(List.of(ELEMENT), preprocessedText(Expression.Identifier.of(ELEMENT))),
                        value);
    }

    /** The same for one text. */
    public Expression preprocessedText(Expression text) {
        return preprocessor == null ? text : withText(preprocessor, text);
    }

    private Expression withText(Expression part, Expression text) {
        return part.equals(expression) ? text
                : SyntaxTrees.replaceBelow(part, Expression.class, below -> withText(below, text));
    }
}
