package io.millrace.sql.analysis.binding;

import io.millrace.sql.access.RowFilter;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.ValuesNode;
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
import java.util.function.Function;

/** Binds the row policies of a table, so that nothing of the user's statement or session changes what they mean. Stateless. */
public final class PolicyCondition {
    /** Their messages quote only the policy. Others may quote values that its subqueries have read. */
    private static final Set<ErrorCode> OF_TEXT = Set.of(ErrorCode.UNKNOWN_IDENTIFIER, ErrorCode.UNKNOWN_FUNCTION,
            ErrorCode.UNKNOWN_TABLE, ErrorCode.UNKNOWN_DATABASE, ErrorCode.UNKNOWN_SETTING,
            ErrorCode.ILLEGAL_AGGREGATION, ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER, ErrorCode.NOT_IMPLEMENTED,
            ErrorCode.TIMEOUT_EXCEEDED, ErrorCode.QUERY_WAS_CANCELLED, ErrorCode.MEMORY_LIMIT_EXCEEDED,
            ErrorCode.TOO_DEEP_RECURSION);

    private PolicyCondition() {}

    /**
     * @param table has its database
     * @param columns of the table, also those that the user may not read
     * @throws UserException if the policies do not fit the table
     */
    public static Bound bind(Analyzer analyzer, QualifiedName table, RowFilter filter, List<NamedColumn> columns) {
        QueryContext user = analyzer.context();
        return within(user, table, filter,
                clean -> analyzer.within(clean, SettingValues.DEFAULTS, () -> bound(analyzer, table, filter, columns)));
    }

    /** @throws UserException ACCESS_DENIED (497) for stored work, which would else lose all rows unnoticed */
    public static void requireNamedDefiner(QueryContext user, QualifiedName table, RowFilter filter) {
        if (!filter.isNamed() && user.isWorkOfDefiner()) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    user.principal().user() + ": Not enough privileges. " + unnamed(user, table));
        }
    }

    private static String unnamed(QueryContext user, QualifiedName table) {
        return "Table " + table + " has row policies, and none of them names " + user.principal().user();
    }

    /** Does something with the condition in the policy's own surroundings, and keeps what it has read out of errors. */
    public static <T> T within(QueryContext user, QualifiedName table, RowFilter filter,
            Function<QueryContext, T> work) {
        requireNamedDefiner(user, table, filter);
        if (!filter.isNamed()) {
            user.notice(unnamed(user, table) + ", who therefore sees no rows");
        }
        QueryContext clean = user.forPolicy(Objects.requireNonNull(table.database()),
                user.settings().without(name -> !asksFor(filter.condition(), name)));
        try {
            T result = work.apply(clean);
            requireWholeSubqueries(user);
            return result;
        } catch (UserException e) {
            boolean isShown = OF_TEXT.contains(e.code()) || user.principal().isUnrestricted();
            throw new UserException(e.code(), "Table " + table + " is closed to " + user.principal().user()
                    + ", since its row policy cannot be applied"
                    + (isShown ? ": " + e.getMessage()
                            : ". An administrator sees why by running its condition in a WHERE"));
        }
    }

    private static boolean asksFor(Expression condition, String setting) {
        return SyntaxTrees.any(condition, node -> node instanceof Expression.FunctionCall call
                && call.name().startsWith("getSetting")
                && call.arguments().indexOf(new Literal.StringLiteral(setting)) == 0);
    }

    private static Bound bound(Analyzer analyzer, QualifiedName table, RowFilter filter, List<NamedColumn> columns) {
        SelectScope scope = new SelectScope(analyzer, null, null);
        List<List<String>> qualifiers = List.of(List.of(table.name()),
                List.of(Objects.requireNonNull(table.database()), table.name()));
        scope.use(FromClause.of(new ScopeTable("table", qualifiers, table.toString(), columns),
                (_, _) -> ValuesNode.oneRow(), _ -> true, null));
        Bound condition = scope.withoutAggregates("in a row policy",
                () -> new ExpressionBinder(scope).bind(filter.condition()));
        if (!scope.unfoldings().isEmpty()) {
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
