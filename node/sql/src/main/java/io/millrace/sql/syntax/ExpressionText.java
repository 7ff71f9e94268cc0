package io.millrace.sql.syntax;

import io.millrace.sql.syntax.Expression.Aliased;
import io.millrace.sql.syntax.Expression.ArrayExpression;
import io.millrace.sql.syntax.Expression.Asterisk;
import io.millrace.sql.syntax.Expression.Cast;
import io.millrace.sql.syntax.Expression.ColumnTransformer;
import io.millrace.sql.syntax.Expression.ColumnsListed;
import io.millrace.sql.syntax.Expression.ColumnsMatching;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.Expression.Lambda;
import io.millrace.sql.syntax.Expression.QueryParameter;
import io.millrace.sql.syntax.Expression.Subquery;
import io.millrace.sql.syntax.Expression.TupleExpression;
import io.millrace.sql.syntax.Literal.FloatLiteral;
import io.millrace.sql.syntax.Literal.IntegerLiteral;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes expressions. An operator in an operator always stands in parentheses, as ClickHouse writes it, so precedence
 * is never asked. Owned by one call of {@link SqlText}.
 */
final class ExpressionText {
    private static final Pattern JSON_STEP = Pattern.compile("[:^]`[^`\\\\]+`");

    /** Reserved words that may be functions, too. */
    private static final Set<String> FUNCTION_WORDS = Set.of("and", "or", "not", "in", "like", "ilike");

    private final TextWriter out;
    private final QueryText queries;

    ExpressionText(TextWriter out, QueryText queries) {
        this.out = out;
        this.queries = queries;
    }

    /** An element of a list: it may have an alias. */
    void element(Expression expression) {
        if (expression instanceof Aliased aliased) {
            operandUnlessPlain(aliased.expression());
            out.text(" AS ").text(SqlText.identifier(aliased.alias()));
        } else {
            write(expression);
        }
    }

    void list(List<? extends Expression> expressions) {
        out.joined(expressions, this::element);
    }

    void list(String before, List<? extends Expression> expressions, String after) {
        out.text(before);
        list(expressions);
        out.text(after);
    }

    /** Writes nothing for a clause that is absent. */
    void clause(String words, @Nullable Expression expression) {
        if (expression != null) {
            out.text(words);
            element(expression);
        }
    }

    private void enclosed(String before, Expression expression, String after) {
        list(before, List.of(expression), after);
    }

    /** Part of a larger expression: an operator, a lambda or an alias takes parentheses. */
    private void operand(Expression expression) {
        if (expression instanceof Aliased || expression instanceof Lambda
                || (isOperator(expression) && !enclosesItself(expression))) {
            enclosed("(", expression, ")");
        } else {
            write(expression);
        }
    }

    /** Before AS: only a lambda would take the alias for its own body. */
    private void operandUnlessPlain(Expression expression) {
        if (expression instanceof Lambda || expression instanceof Aliased) {
            operand(expression);
        } else {
            write(expression);
        }
    }

    private boolean enclosesItself(Expression expression) {
        OperatorSymbol operator = expression instanceof FunctionCall call ? operator(call) : null;
        return out.style().enclosesMembership() && operator != null
                && operator.shape() == OperatorSymbol.Shape.MEMBERSHIP;
    }

    private static boolean isOperator(Expression expression) {
        return expression instanceof FunctionCall call && operator(call) != null;
    }

    private static @Nullable OperatorSymbol operator(FunctionCall call) {
        OperatorSymbol operator = OperatorSymbol.of(call);
        boolean index = operator != OperatorSymbol.TUPLE_ELEMENT
                || call.arguments().get(1) instanceof IntegerLiteral number && number.value().signum() >= 0;
        return index ? operator : null;
    }

    void write(Expression expression) {
        switch (expression) {
            case Literal literal -> out.text(SqlText.literal(literal));
            case Identifier identifier -> out.text(name(identifier.parts()));
            case FunctionCall call -> call(call);
            case Lambda lambda -> lambda(lambda);
            case Expression.WindowCall over -> {
                named(over.function());
                out.text(" OVER ").text(over.window().text(SqlText::format));
            }
            case Cast cast -> enclosed("CAST(", cast.value(), ", " + SqlText.string(SqlText.type(cast.type())) + ")");
            case ArrayExpression array -> list("[", array.elements(), "]");
            case TupleExpression tuple -> list("(", tuple.elements(), ")");
            case Aliased aliased -> operand(aliased);
            case Subquery subquery -> queries.parenthesized(subquery.query());
            case Asterisk asterisk -> {
                qualifier(asterisk.qualifier()).text("*");
                transformers(asterisk.transformers());
            }
            case ColumnsMatching columns -> {
                qualifier(columns.qualifier()).text("COLUMNS(").text(SqlText.string(columns.pattern())).text(")");
                transformers(columns.transformers());
            }
            case ColumnsListed columns -> {
                qualifier(columns.qualifier());
                list("COLUMNS(", columns.columns(), ")");
                transformers(columns.transformers());
            }
            case QueryParameter parameter -> out.text("{")
                    .text(SqlText.identifier(parameter.name()))
                    .text(":")
                    .text(SqlText.type(parameter.type()))
                    .text("}");
        }
    }

    private void lambda(Lambda lambda) {
        List<String> parameters = lambda.parameters().stream().map(SqlText::identifier).toList();
        out.text(parameters.size() == 1 ? parameters.getFirst() : "(" + String.join(", ", parameters) + ")");
        out.text(" -> ");
        operand(lambda.body());
    }

    private void call(FunctionCall call) {
        OperatorSymbol operator = operator(call);
        if (operator != null) {
            boolean isEnclosed = enclosesItself(call);
            out.text(isEnclosed ? "(" : "");
            operator(operator, call.arguments());
            out.text(isEnclosed ? ")" : "");
        } else {
            named(call);
        }
    }

    private void named(FunctionCall call) {
        out.text(functionName(out.style().function(call.name())));
        parameters(call);
        out.text("(");
        out.style().arguments(call.arguments().size() > 1, () -> list(call.arguments()));
        out.text(")");
    }

    private void parameters(FunctionCall call) {
        if (!call.parameters().isEmpty()) {
            list("(", call.parameters(), ")");
        }
    }

    private void operator(OperatorSymbol operator, List<Expression> arguments) {
        Expression first = arguments.getFirst();
        switch (operator.shape()) {
            case BINARY, CHAIN -> {
                operand(first);
                for (Expression argument : arguments.subList(1, arguments.size())) {
                    out.text(" ").text(operator.symbol()).text(" ");
                    operand(argument);
                }
            }
            case MEMBERSHIP -> {
                operand(first);
                out.text(" ").text(operator.symbol()).text(" ");
                members(arguments.get(1));
            }
            case PREFIX -> {
                out.text(operator.symbol()).text(operator == OperatorSymbol.NOT ? " " : "");
                parenthesizedNumber(first);
            }
            case POSTFIX -> {
                operand(first);
                out.text(" ").text(operator.symbol());
            }
            case SUBSCRIPT -> {
                parenthesizedNumber(first);
                enclosed("[", arguments.get(1), "]");
            }
            case MEMBER -> {
                parenthesizedNumber(first);
                out.text(".");
                write(arguments.get(1));
            }
        }
    }

    /** A minus or a point beside a number would become part of it. */
    private void parenthesizedNumber(Expression expression) {
        if (expression instanceof IntegerLiteral || expression instanceof FloatLiteral) {
            enclosed("(", expression, ")");
        } else {
            operand(expression);
        }
    }

    /** The right side of IN stands in parentheses. */
    private void members(Expression expression) {
        switch (expression) {
            case TupleExpression _,Subquery _,ArrayExpression _ -> write(expression);
            case FunctionCall call when !isOperator(call) -> write(call);
            default -> enclosed("(", expression, ")");
        }
    }

    /** COLUMNS(...) is no function. */
    private static String functionName(String name) {
        if (name.equalsIgnoreCase("columns")) {
            return SqlText.quotedIdentifier(name);
        }
        return FUNCTION_WORDS.contains(name.toLowerCase(Locale.ROOT)) ? name : SqlText.identifier(name);
    }

    private static String name(List<String> parts) {
        StringJoiner name = new StringJoiner(".");
        for (String part : parts) {
            name.add(name.length() > 0 && JSON_STEP.matcher(part).matches() ? part : SqlText.identifier(part));
        }
        return name.toString();
    }

    private TextWriter qualifier(List<String> parts) {
        return parts.isEmpty() ? out : out.text(name(parts)).text(".");
    }

    private void transformers(List<ColumnTransformer> transformers) {
        for (ColumnTransformer transformer : transformers) {
            switch (transformer) {
                case ColumnTransformer.Except except -> {
                    List<String> names = except.columns().stream().map(SqlText::columnName).toList();
                    String list = String.join(", ", names);
                    out.text(except.isStrict() ? " EXCEPT STRICT " : " EXCEPT ")
                            .text(names.size() == 1 && !list.equalsIgnoreCase("strict") ? list : "(" + list + ")");
                }
                case ColumnTransformer.ExceptMatching except ->
                    out.text(" EXCEPT ").text(SqlText.string(except.pattern()));
                case ColumnTransformer.ApplyFunction(FunctionCall call) -> {
                    out.text(" APPLY ").text(functionName(call.name()));
                    parameters(call);
                }
                case ColumnTransformer.ApplyLambda(Lambda lambda) -> enclosed(" APPLY (", lambda, ")");
                case ColumnTransformer.Replace replace ->
                    list(replace.isStrict() ? " REPLACE STRICT (" : " REPLACE (", replace.replacements(), ")");
            }
        }
    }
}
