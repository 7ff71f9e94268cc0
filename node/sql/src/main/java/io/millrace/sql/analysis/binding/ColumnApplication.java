package io.millrace.sql.analysis.binding;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.ArrayList;
import java.util.List;

/** Writes out APPLY for one column: {@code value} takes the place of the lambda's parameter. */
record ColumnApplication(String parameter, Expression value) {
    static Expression of(Expression.Lambda lambda, Expression column) {
        return new ColumnApplication(lambda.parameters().getFirst(), column).in(lambda.body());
    }

    private Expression in(Expression expression) {
        return switch (expression) {
            case Expression.Identifier name when name.parts().getFirst().equals(parameter) ->
                part(name.parts().subList(1, name.parts().size()));
            case Expression.Lambda inner -> inner.parameters().contains(parameter) ? inner : inLambda(inner);
            case Expression.Subquery subquery -> subquery;
            case Expression.Aliased aliased ->
                throw ExpressionBinder.notSupported("the alias " + aliased.alias() + " inside APPLY");
            default -> SyntaxTrees.replaceBelow(expression, Expression.class, this::in);
        };
    }

    private Expression part(List<String> path) {
        return path.isEmpty() ? value
                : Expression.FunctionCall.of("getSubcolumn", value, new Literal.StringLiteral(String.join(".", path)));
    }

    /** A parameter that would hide the column gets another name. */
    private Expression inLambda(Expression.Lambda inner) {
        List<String> names = new ArrayList<>(inner.parameters());
        Expression body = inner.body();
        for (int i = 0; i < names.size(); i++) {
            if (SyntaxTrees.mentions(value, names.get(i))) {
                String free = names.get(i);
                while (SyntaxTrees.mentions(value, free) || SyntaxTrees.mentions(body, free) || names.contains(free)
                        || free.equals(parameter)) {
                    free += "_";
                }
                body = new ColumnApplication(names.get(i), Expression.Identifier.of(free)).in(body);
                names.set(i, free);
            }
        }
        return new Expression.Lambda(names, in(body));
    }
}
