package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One execution of a plan. Owned by the thread that runs the query. */
public final class Run {
    private final QueryContext context;
    /** The run that this one is a part of; null at the top. */
    private final @Nullable Run whole;
    private final @Nullable SubqueryRuns subquery;
    private final IdentityHashMap<GroupingNode, Batch> totals;
    /** The scan that was last refused its granules. Each step above it would ask again, which costs as much as planning the scan. */
    private @Nullable ScanNode withoutGranules;
    private long rowsBeforeLimit = -1;

    public Run(QueryContext context) {
        this(context, null, null);
    }

    /** All runs of a correlated subquery. */
    Run(QueryContext context, SubqueryRuns subquery) {
        this(context, null, subquery);
    }

    private Run(QueryContext context, @Nullable Run whole, @Nullable SubqueryRuns subquery) {
        this.subquery = subquery;
        this.context = context;
        this.whole = whole;
        this.totals = whole == null ? new IdentityHashMap<>() : whole.totals;
    }

    public QueryContext context() {
        return context;
    }

    /** A part of this run under settings of its own. */
    Run below(SettingsNode clause) {
        return new Run(clause.below(context), this, subquery);
    }

    Operator join(JoinNode node) {
        return subquery == null ? new HashJoin(node, this, true) : subquery.join(node, this);
    }

    /** Empty if the table cannot give its rows so. The caller closes them. */
    @SuppressWarnings("ReferenceEquality") // the very same step of the plan
    Optional<Granules> granulesOf(ScanNode scan) {
        if (scan == withoutGranules) {
            return Optional.empty();
        }
        Optional<Granules> granules = scan.table().granules(scan.request(), context);
        withoutGranules = granules.isEmpty() ? scan : null;
        return granules;
    }

    List<Batch> outerRows() {
        return Objects.requireNonNull(subquery).asked();
    }

    Allowance allowance() {
        return context.allowance();
    }

    /** Rows that reached the outermost LIMIT, -1 when there was none. */
    public long rowsBeforeLimit() {
        return rowsBeforeLimit;
    }

    /** The row stays until the statement ends. */
    void keepTotals(GroupingNode node, Batch row) {
        allowance().hold(row.sizeBytes());
        totals.put(node, row);
    }

    @Nullable
    Batch totalsOf(GroupingNode node) {
        return totals.get(node);
    }

    void countBeforeLimit(long rows) {
        if (whole != null) {
            whole.countBeforeLimit(rows);
        }
        rowsBeforeLimit = rows;
    }
}
