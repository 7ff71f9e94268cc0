package io.millrace.sql.execution;

import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.type.Schema;
import java.util.function.UnaryOperator;

/** Runs queries. Stateless. */
public final class SelectExecutor {
    private SelectExecutor() {}

    /**
     * Plans and opens. Rows are read as the result is pulled, on the caller's thread.
     *
     * @throws io.millrace.values.error.UserException what is wrong with the query; also while rows are pulled
     */
    public static SelectResult execute(Query query, QueryContext context, TableResolver resolver) {
        return open(query, context, resolver,
                plan -> query instanceof Query.Select select
                        ? QueryPlanner.limited(plan, SettingValues.ofLenient(select.settings()))
                        : plan);
    }

    /** As {@link #execute}, for a client. The settings {@code limit} and {@code offset} are applied when its answer is sent. */
    public static SelectResult answer(Query query, QueryContext context, TableResolver resolver) {
        return open(query, context, resolver, plan -> plan);
    }

    private static SelectResult open(Query query, QueryContext context, TableResolver resolver,
            UnaryOperator<PlanNode> ending) {
        return context.allowance().during(() -> {
            Analyzer analyzer = QueryPlanner.analyzer(context, resolver);
            PlannedQuery planned = analyzer.plan(query);
            return new SelectResult(planned.names(), ResultColumns.ofAnswer(planned), new Run(context),
                    analyzer.optimize(ending.apply(planned.node())).plan());
        });
    }

    /** Names and types of the result without running the query (scalar and IN subqueries do run). */
    public static Schema describe(Query query, QueryContext context, TableResolver resolver) {
        return context.allowance()
                .during(() -> ResultColumns.ofTable(QueryPlanner.analyzer(context, resolver).plan(query)).schema());
    }

    /** Plans a query, and tells whether it has a correlated subquery. The text of a query does not show that. */
    public static boolean hasCorrelatedSubquery(Query query, QueryContext context, TableResolver resolver) {
        return context.allowance().during(() -> {
            Analyzer analyzer = QueryPlanner.analyzer(context, resolver);
            var _ = analyzer.plan(query);
            return analyzer.hasCorrelatedSubquery();
        });
    }
}
