package io.millrace.sql.parser;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Forms of standard SQL that are other spellings of what the syntax tree has. Stored definitions hold the result. */
final class StandardForms {
    private static final Expression STAR = new Expression.Asterisk(List.of(), List.of());
    private static final Set<String> LIKES = Set.of("like", "notLike", "ilike", "notILike");

    private StandardForms() {}

    /** {@code value > ALL (query)}. As in ClickHouse, it compares with the greatest or least value, also of no rows. */
    static Expression quantified(Expression value, String comparison, boolean isAll, Query query) {
        boolean isEquals = comparison.equals("equals");
        if (isEquals || comparison.equals("notEquals")) {
            return FunctionCall.of(isEquals ? "in" : "notIn", value,
                    isEquals == isAll ? aggregated("singleValueOrNull", query) : new Expression.Subquery(query));
        }
        return FunctionCall.of(comparison, value,
                aggregated(comparison.startsWith("greater") == isAll ? "max" : "min", query));
    }

    private static Expression aggregated(String function, Query query) {
        return new Expression.Subquery(
                Query.Select.of(List.of(), FunctionCall.of(function, STAR), new FromItem.QuerySource(query, null)));
    }

    /** {@code value IS [NOT] TRUE}, FALSE or UNKNOWN. */
    static Expression truthTest(Expression value, boolean isNegated, String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "UNKNOWN" -> FunctionCall.of(isNegated ? "isNotNull" : "isNull", value);
            case "TRUE", "FALSE" -> FunctionCall.of(isNegated ? "isDistinctFrom" : "isNotDistinctFrom", value,
                    new Literal.BooleanLiteral(Boolean.parseBoolean(word)));
            default -> throw unexpected(word, "NULL, TRUE, FALSE, UNKNOWN or DISTINCT FROM after IS");
        };
    }

    static Expression atTimeZone(Expression time, String secondWord, Expression zone) {
        if (!secondWord.equalsIgnoreCase("TIME")) {
            throw unexpected(secondWord, "TIME ZONE after AT");
        }
        return FunctionCall.of("toTimeZone", time, zone);
    }

    private static UserException unexpected(String word, String expected) {
        return SyntaxErrors.because("expected " + expected + ", not " + word);
    }

    /** {@code text LIKE pattern ESCAPE escape}. */
    static Expression escaped(Expression like, String escape) {
        if (!(like instanceof FunctionCall call && LIKES.contains(call.name()) && call.arguments().size() == 2
                && call.arguments().getLast() instanceof Literal.StringLiteral pattern)) {
            throw SyntaxErrors.notSupported("ESCAPE after anything but LIKE and a string literal");
        }
        if (!escape.matches("\\p{ASCII}")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "ESCAPE takes one ASCII character, not '" + escape + "'");
        }
        return FunctionCall.of(call.name(), call.arguments().getFirst(),
                new Literal.StringLiteral(withBackslashes(pattern.value(), escape.charAt(0))));
    }

    private static String withBackslashes(String pattern, char escape) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            boolean isEscaped = pattern.charAt(i) == escape;
            if (isEscaped && (++i == pattern.length() || ("%_" + escape).indexOf(pattern.charAt(i)) < 0)) {
                throw new UserException(ErrorCode.CANNOT_PARSE_ESCAPE_SEQUENCE,
                        "In the LIKE pattern '" + pattern + "', " + escape + " must be followed by %, _ or itself");
            }
            char letter = pattern.charAt(i);
            if (letter == '\\' || (isEscaped && (letter == '%' || letter == '_'))) {
                out.append('\\');
            }
            out.append(letter);
        }
        return out.toString();
    }

    /** {@code (VALUES (1, 'a'), (2, 'b'))}. One row without an alias is a call of the table function, in parentheses. */
    static FromItem values(List<List<Expression>> rows, @Nullable String alias) {
        return new FromItem.Function(FunctionCall.of("values",
                rows.size() == 1 && alias == null ? rows.getFirst() : rows.stream().map(StandardForms::row).toList()),
                alias);
    }

    private static Expression row(List<Expression> values) {
        if (values.size() > 1) {
            return new Expression.TupleExpression(values);
        }
        // The table function could take a bare string for its list of columns.
        return values.getFirst() instanceof Literal.StringLiteral ? FunctionCall.of("toString", values)
                : values.getFirst();
    }

    /** {@code source AS alias(a, b)}. */
    static FromItem renamed(FromItem source, @Nullable String alias, List<String> columns) {
        String name = Objects.requireNonNullElse(alias, "renamed");
        Query rows = source instanceof FromItem.QuerySource subquery ? subquery.query()
                : Query.Select.allOf(source);
        List<Query.WithElement> with = List.of(new Query.WithElement.CommonTable(name, columns, rows, false));
        return new FromItem.QuerySource(Query.Select.of(with, STAR, FromItem.Table.of(QualifiedName.of(name))), alias);
    }
}
