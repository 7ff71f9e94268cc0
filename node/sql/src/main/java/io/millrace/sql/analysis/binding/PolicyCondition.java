package io.millrace.sql.analysis.binding;

import io.millrace.sql.access.Principal;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Binds the row policies of a table, each as its definer, and so that nothing of the user's statement or session changes what they mean.
 * Stateless.
 */
public final class PolicyCondition {
    /** Errors whose messages quote only the policy or a grant. Other errors may quote values that its subqueries have read. */
    private static final Set<ErrorCode> OF_TEXT = Set.of(ErrorCode.UNKNOWN_IDENTIFIER, ErrorCode.UNKNOWN_FUNCTION,
            ErrorCode.UNKNOWN_TABLE, ErrorCode.UNKNOWN_DATABASE, ErrorCode.UNKNOWN_SETTING,
            ErrorCode.ILLEGAL_AGGREGATION, ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER, ErrorCode.NOT_IMPLEMENTED,
            ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.QUERY_WAS_CANCELLED, ErrorCode.MEMORY_LIMIT_EXCEEDED,
            ErrorCode.TOO_DEEP_RECURSION, ErrorCode.ACCESS_DENIED);

    private PolicyCondition() {}

    /**
     * @param table has its database
     * @param columns of the table, also those that the user may not read
     * @throws UserException if the policies do not fit the table
     */
    public static Bound bind(Analyzer analyzer, QualifiedName table, RowFilter filter, List<NamedColumn> columns) {
        QueryContext user = analyzer.context();
        CallBinder calls = ExpressionBinder.apart(analyzer).calls();
        return joined(user, table, filter,
                (condition, clean) -> analyzer.within(clean, () -> bound(analyzer, table, condition, columns)),
                (function, terms) -> analyzer.within(surroundings(user, table), () -> calls.call(function, terms)));
    }

    /** @throws UserException ACCESS_DENIED (497) for stored work, which would otherwise lose all rows unnoticed */
    public static void requireNamedDefiner(QueryContext user, QualifiedName table, RowFilter filter) {
        if (!filter.isNamed() && user.isWorkOfDefiner()) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    user.principal().user() + ": Not enough privileges. " + unnamed(user, table));
        }
    }

    private static String unnamed(QueryContext user, QualifiedName table) {
        return "Table " + table + " has row policies, and none of them names " + user.principal().user();
    }

    /** The context that all conditions of a table share. */
    public static QueryContext surroundings(QueryContext user, QualifiedName table) {
        return user.forPolicy(user.principal(), Objects.requireNonNull(table.database()), SettingValues.DEFAULTS);
    }

    /**
     * Processes each condition in its own context, and keeps the values that it has read out of error messages.
     *
     * @param call see {@link RowFilter#joined}
     */
    public static <T> T joined(QueryContext user, QualifiedName table, RowFilter filter,
            BiFunction<Expression, QueryContext, T> work, BiFunction<String, List<T>, T> call) {
        requireNamedDefiner(user, table, filter);
        if (!filter.isNamed()) {
            user.notice(unnamed(user, table) + ", who therefore sees no rows");
        }
        return filter.joined(condition -> {
            QueryContext clean = user.forPolicy(condition.definer(), Objects.requireNonNull(table.database()),
                    user.settings().without(name -> !asksFor(condition.expression(), name)));
            try {
                T result = work.apply(condition.expression(), clean);
                requireWholeSubqueries(user);
                return result;
            } catch (UserException e) {
                throw closed(user.principal(), table, condition.definer(), e);
            }
        }, call);
    }

    private static UserException closed(Principal user, QualifiedName table, Principal definer, UserException e) {
        boolean isOfDefiner = e.code() == ErrorCode.ACCESS_DENIED && !definer.isNode();
        boolean isShown = OF_TEXT.contains(e.code()) || user.isUnrestricted();
        return new UserException(e.code(),
                "Table " + table + " is closed to " + user.user() + ", since its row policy cannot be applied"
                        + (isOfDefiner ? " as its definer " + definer.user() : "") + (isShown ? ": " + e.getMessage()
                                : ". An administrator sees why by running its condition in a WHERE"));
    }

    private static boolean asksFor(Expression condition, String setting) {
        return SyntaxTrees.any(condition, node -> node instanceof Expression.FunctionCall call
                && call.name().startsWith("getSetting")
                && call.arguments().indexOf(new Literal.StringLiteral(setting)) == 0);
    }

    private static Bound bound(Analyzer analyzer, QualifiedName table, Expression written, List<NamedColumn> columns) {
        List<List<String>> qualifiers = List.of(List.of(table.name()),
                List.of(Objects.requireNonNull(table.database()), table.name()));
        ExpressionBinder binder = ExpressionBinder.over(analyzer,
                new ScopeTable("table", qualifiers, table.toString(), columns));
        Bound condition = binder.scope().withoutAggregates("in a row policy", () -> binder.bind(written));
        if (!binder.scope().unfoldings().isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "arrayJoin is not supported in a row policy");
        }
        if (!Evaluator.isCondition(condition.type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER,
                    "Invalid type for filter: " + condition.type().text());
        }
        return condition;
    }

    /** The time limit is the whole statement's, and a subquery that it ends early would let rows through NOT IN. */
    private static void requireWholeSubqueries(QueryContext user) {
        if (user.allowance().isTimeUp()) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "the time of the query is up");
        }
    }
}
