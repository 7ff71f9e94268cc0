package io.millrace.sql.syntax;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Functions that may be written without brackets, such as CURRENT_DATE. A column or alias of the same name comes first.
 *
 * <p>ClickHouse also takes {@code now}, {@code today}, {@code user}, {@code database} and {@code schema}. Those are usual names of
 * columns, and a query that reads a missing column must fail.
 */
public final class BareCalls {
    private static final Set<String> NAMES = Set.of("current_date", "curdate", "current_timestamp", "localtimestamp",
            "current_user", "session_user", "current_database");

    private BareCalls() {}

    /** What the identifier means if nothing has its name. */
    public static Optional<Expression> callOf(Expression.Identifier identifier) {
        String name = identifier.joined().toLowerCase(Locale.ROOT);
        return NAMES.contains(name) ? Optional.of(Expression.FunctionCall.of(name))
                : Optional.empty();
    }

    /**
     * Writes the brackets into the expressions of a table, whose checks look for calls. Queries stay as they are, because they read
     * other columns.
     */
    public static <T> T withBrackets(T tree, Predicate<String> isColumn) {
        return SyntaxTrees.replaceBelow(tree, Object.class, node -> switch (node) {
            case Expression.Identifier name -> isColumn.test(name.joined()) ? name : callOf(name).orElse(name);
            case Expression.Lambda lambda -> withBrackets(lambda, isColumn.or(lambda.parameters()::contains));
            case Query _,Setting _,DdlStatement.Engine _ -> node;
            default -> withBrackets(node, isColumn);
        });
    }
}
