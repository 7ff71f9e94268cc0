package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.type.array.ArrayType;
import java.util.List;

/** Gives a search for tokens the tokenizer and the preprocessor of the text index on what it searches. */
final class TokenSearches {

    private static final Expression TEXTS = Expression.Identifier.of("texts");
    private static final Expression NEEDLES = Expression.Identifier.of("needles");

    private TokenSearches() {}

    /** The arguments of any call; others than the given ones only if an index changes its meaning. */
    static List<Bound> arguments(Expression.FunctionCall call, List<Bound> given, SelectScope scope) {
        if (!TextIndexDefinition.isFollowedBy(call)) {
            return given;
        }
        Bound texts = given.getFirst();
        Bound needles = given.getLast();
        List<Expression> unchanged = List.of(TEXTS, NEEDLES);
        List<List<Expression>> meanings = scope.analyzer()
                .origins()
                .indexesOn(texts)
                .map(found -> found.map(
                        index -> index.argumentsOf(call.name(), TEXTS, NEEDLES, needles.type() instanceof ArrayType))
                        .orElse(unchanged))
                .distinct()
                .toList();
        if (meanings.size() > 1) {
            throw scope.error(ErrorCode.NOT_IMPLEMENTED, QueryLine.of(call)
                    + " is not supported over tables whose text indexes differ."
                    + " Search each table by itself, or give hasAnyTokens or hasAllTokens a tokenizer as the third argument");
        }
        if (meanings.isEmpty() || meanings.getFirst().equals(unchanged)) {
            return given;
        }
        ScopeTable both = new ScopeTable("table", List.of(), "",
                List.of(new NamedColumn("texts", texts.type(), false, () -> texts),
                        new NamedColumn("needles", needles.type(), false, () -> needles)));
        return ExpressionBinder.over(scope.analyzer(), both).bindAll(meanings.getFirst());
    }
}
