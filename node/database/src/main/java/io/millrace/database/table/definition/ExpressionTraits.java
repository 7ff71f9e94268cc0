package io.millrace.database.table.definition;

import io.millrace.sql.expression.ChangedCalls;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Looks into expressions of a table's definition. Pure. */
public final class ExpressionTraits {
    private static final Set<String> MEMBERSHIPS = Set.of("in", "notIn", "globalIn", "globalNotIn");

    private ExpressionTraits() {}

    /** Whether it is IN or one of its kind, with both its sides. */
    public static boolean isMembership(Expression.FunctionCall call) {
        return MEMBERSHIPS.contains(call.name()) && call.arguments().size() == 2;
    }

    /** The first call of a function that has one of the traits. */
    public static Optional<Expression.FunctionCall> find(Expression expression, Trait... traits) {
        return parts(expression).filter(Expression.FunctionCall.class::isInstance)
                .map(Expression.FunctionCall.class::cast)
                .filter(call -> {
                    FunctionDefinition function = BuiltInFunctions.registry().find(call.name());
                    return function != null && Stream.of(traits).anyMatch(function::has);
                })
                .findFirst();
    }

    /** The first call whose result may differ between rows, queries or nodes although its arguments are the same. */
    public static Optional<Expression.FunctionCall> findNondeterministic(Expression expression) {
        return find(expression, Trait.VOLATILE, Trait.PER_QUERY);
    }

    /**
    * Whether release 0.4 may have computed other values for a syntax tree, so that what its indexes and projections hold must not be used.
    */
    public static boolean hasLaterCorrection(Object tree) {
        return SyntaxTrees.any(tree,
                node -> (node instanceof Expression.FunctionCall call && ChangedCalls.isCorrected(call.name()))
                        || (node instanceof Literal.StringLiteral pattern
                                && ChangedCalls.isMultiLine(pattern.value())));
    }

    /** The expression and all that it is made of, outermost first. Subqueries are not entered. */
    public static Stream<Expression> parts(Expression expression) {
        List<Expression> inner = switch (expression) {
            case Expression.FunctionCall call -> call.arguments();
            case Expression.TupleExpression tuple -> tuple.elements();
            case Expression.ArrayExpression array -> array.elements();
            case Expression.Cast cast -> List.of(cast.value());
            case Expression.Lambda lambda -> List.of(lambda.body());
            case Expression.Aliased aliased -> List.of(aliased.expression());
            default -> List.of(); // a column or a constant
        };
        return Stream.concat(Stream.of(expression), inner.stream().flatMap(ExpressionTraits::parts));
    }
}
