package io.millrace.sql.analysis;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where the analysis of a query starts. Stateless. */
public final class QueryPlanner {
    private QueryPlanner() {}

    /** For one query with all its subqueries. */
    public static Analyzer analyzer(QueryContext context, TableResolver resolver) {
        return new Analyzer(context, resolver, QueryPlanner::plan);
    }

    private static PlannedQuery plan(Analyzer analyzer, Query query, @Nullable SelectScope outer) {
        return switch (query) {
            case Query.Select select -> select(analyzer, select, outer);
            case Query.Union union -> new SetOperations(analyzer).union(union, outer);
        };
    }

    private static PlannedQuery select(Analyzer analyzer, Query.Select select, @Nullable SelectScope outer) {
        Map<String, String> settings = Settings.texts(select.settings());
        settings.replaceAll(KnownSettings.get()::spelled);
        PlannedQuery planned = analyzer.withSettings(settings, new SelectAnalyzer(analyzer, select, outer)::plan);
        return settings.isEmpty() ? planned
                : new PlannedQuery(new SettingsNode(planned.node(), settings), planned.outputs(), planned.names());
    }
}
