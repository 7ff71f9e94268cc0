package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.IdentityHashMap;
import java.util.function.Supplier;

/** Limits the size of one query with its views and aliases written out, while it is analyzed. Used by one thread. */
public final class AnalysisLimits {
    private final long maxSubqueryDepth;
    private final long maxDepth;
    private final long maxElements;
    /** An alias is bound once, but counts in full wherever it is used. */
    private final IdentityHashMap<Bound, Long> elementCounts = new IdentityHashMap<>();
    private int subqueryDepth = -1;
    private int depth;
    private long elements;

    AnalysisLimits(SettingValues guards) {
        this.maxSubqueryDepth = guards.get(QuerySettings.MAX_SUBQUERY_DEPTH);
        this.maxDepth = guards.get(QuerySettings.MAX_ANALYZE_DEPTH);
        this.maxElements = guards.get(QuerySettings.MAX_EXPANDED_AST_ELEMENTS);
    }

    /** Plans one SELECT. */
    public PlannedQuery select(Supplier<PlannedQuery> planning) {
        try {
            if (++subqueryDepth > maxSubqueryDepth && maxSubqueryDepth > 0) {
                throw new UserException(ErrorCode.TOO_DEEP_SUBQUERIES, "Too deep subqueries. Maximum: "
                        + maxSubqueryDepth + " (see " + QuerySettings.MAX_SUBQUERY_DEPTH + ")");
            }
            return planning.get();
        } finally {
            subqueryDepth--;
        }
    }

    /** Whether {@link #expression} has anything to check. */
    public boolean limitsExpressions() {
        return maxDepth > 0 || maxElements > 0;
    }

    /** Binds one expression. */
    public Bound expression(Supplier<Bound> binding) {
        try {
            if (++depth > maxDepth && maxDepth > 0) {
                throw new UserException(ErrorCode.TOO_DEEP_RECURSION, "Too deep expressions. Maximum: " + maxDepth
                        + " (see " + QuerySettings.MAX_ANALYZE_DEPTH + ")");
            }
            long before = elements;
            Bound bound = binding.get();
            count(bound, before);
            return bound;
        } finally {
            depth--;
        }
    }

    private void count(Bound bound, long before) {
        if (maxElements > 0) {
            elements = Math.max(elements + 1, before + elementCounts.getOrDefault(bound, 0L));
            elementCounts.putIfAbsent(bound, elements - before);
            if (elements > maxElements) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Query tree is too big. Maximum: " + maxElements
                        + " (see " + QuerySettings.MAX_EXPANDED_AST_ELEMENTS + ")");
            }
        }
    }
}
