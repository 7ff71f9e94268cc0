package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.rule.ExpressionFactory;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import org.jspecify.annotations.Nullable;

/** Where the analysis of a query starts. Stateless. */
public final class QueryPlanner implements Analyzer.Planner {
    private QueryPlanner() {}

    /** For one query with all its subqueries. */
    public static Analyzer analyzer(QueryContext context, TableResolver resolver) {
        return new Analyzer(context, resolver, new QueryPlanner());
    }

    @Override
    public ExpressionFactory expressions(Analyzer analyzer) {
        return ExpressionBinder.apart(analyzer).calls();
    }

    @Override
    public PlannedQuery plan(Analyzer analyzer, Query query, @Nullable SelectScope outer) {
        return switch (query) {
            case Query.Select select -> select(analyzer, select, outer);
            case Query.Union union -> analyzer.withSettings(finalFilters(analyzer, union),
                    () -> new SetOperations(analyzer, union).plan(outer));
        };
    }

    /** Table filters at the end of a statement apply to all members of its UNION. */
    private static SettingValues finalFilters(Analyzer analyzer, Query.Union union) {
        String filters = !analyzer.isInSubquery() && union.members().getLast() instanceof Query.Select last
                ? Settings.texts(last.settings()).get(QuerySettings.ADDITIONAL_TABLE_FILTERS.name())
                : null;
        return filters == null ? SettingValues.DEFAULTS
                : SettingValues.DEFAULTS.with(QuerySettings.ADDITIONAL_TABLE_FILTERS, filters);
    }

    private static PlannedQuery select(Analyzer analyzer, Query.Select select, @Nullable SelectScope outer) {
        SettingValues written = SettingValues.ofLenient(select.settings());
        SettingValues settings = analyzer.isMaterializedView() ? ViewSettings.applied(written) : written;
        PlannedQuery planned = analyzer.withSettings(settings, () -> withinLimits(analyzer, select, outer));
        if (settings.isEmpty()) {
            return planned;
        }
        PlanNode node = analyzer.isInSubquery() || analyzer.isMaterializedView() ? limited(planned.node(), settings)
                : planned.node();
        return planned.with(new SettingsNode(node, settings));
    }

    private static PlannedQuery withinLimits(Analyzer analyzer, Query.Select select, @Nullable SelectScope outer) {
        PlannedQuery planned = analyzer.limits().select(new SelectAnalyzer(analyzer, select, outer)::plan);
        new ColumnLimits(analyzer.context().guards()).check(planned.node());
        return planned;
    }

    /** The settings {@code limit} and {@code offset} of a clause. Those of the outermost SELECT are left to whoever runs it. */
    public static PlanNode limited(PlanNode node, SettingValues settings) {
        long limit = settings.get(QuerySettings.LIMIT);
        long offset = settings.get(QuerySettings.OFFSET);
        return limit == 0 && offset == 0 ? node : new LimitNode(node, limit == 0 ? Long.MAX_VALUE : limit, offset);
    }
}
