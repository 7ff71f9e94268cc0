package io.millrace.sql.analysis;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.List;
import java.util.function.Function;

/** Plans one use of {@code WITH name AS (query)}. */
final class WithTable {
    /** How often the types of a recursive query may get wider. */
    private static final int MAX_WIDENINGS = 10;

    private final Query.WithElement.CommonTable table;
    private final SelectScope scope;
    private final Analyzer analyzer;
    private boolean readsItself;

    private WithTable(Query.WithElement.CommonTable table, SelectScope home) {
        this.table = table;
        this.scope = home.withoutTable(table.name());
        this.analyzer = home.analyzer();
    }

    static void defineAll(List<Query.WithElement> with, SelectScope scope) {
        for (Query.WithElement element : with) {
            switch (element) {
                case Query.WithElement.CommonTable table ->
                    scope.define(table.name(), () -> new WithTable(table, scope).plan());
                case Query.WithElement.Named(Expression.Aliased named) ->
                    scope.defineNamed(named.alias(), named.expression());
            }
        }
    }

    private PlannedQuery plan() {
        if (table.isRecursive() && table.query() instanceof Query.Union union) {
            SetOperations members = new SetOperations(analyzer, union);
            PlannedQuery first = renamed(analyzer.plan(union.members().getFirst(), scope));
            PlannedQuery step = step(members, first, List.of());
            if (readsItself) {
                return recursion(members, first, step);
            }
        }
        return renamed(analyzer.plan(table.query(), scope));
    }

    private PlannedQuery renamed(PlannedQuery query) {
        if (table.columns().isEmpty()) {
            return query;
        }
        if (table.columns().size() != query.names().size()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "WITH " + table.name() + " names " + table.columns().size()
                    + " columns, but its query has " + query.names().size());
        }
        return new PlannedQuery(query.node(), query.outputs(), table.columns());
    }

    private PlannedQuery recursion(SetOperations members, PlannedQuery anchor, PlannedQuery firstStep) {
        for (Query.UnionMode mode : members.union().modes()) {
            if (mode.operation() != Query.SetOperation.UNION || members.isDistinct(mode)) {
                throw new UserException(ErrorCode.UNSUPPORTED_METHOD,
                        "Recursive query " + table.name() + " needs UNION ALL, not " + mode.text());
            }
        }
        PlannedQuery first = anchor;
        PlannedQuery step = firstStep;
        for (int i = 0; i < MAX_WIDENINGS; i++) {
            Layout layout = members.commonLayout(List.of(first, step), ErrorCode.SIZES_OF_COLUMNS_DOESNT_MATCH,
                    "WITH RECURSIVE");
            boolean isSettled = types(layout.slots()).equals(types(first.outputs()));
            first = new PlannedQuery(members.converted(anchor, layout), layout.slots(), anchor.names());
            if (isSettled) {
                PlanNode node = new RecursionNode(table.name(), first.node(), members.converted(step, layout),
                        steps(members, first));
                return first.with(node);
            }
            step = step(members, first, List.of());
        }
        throw new UserException(ErrorCode.NO_COMMON_TYPE,
                "The types of recursive query " + table.name() + " change with each step. Use CAST");
    }

    private static List<DataType> types(List<Bound.Slot> slots) {
        return slots.stream().map(Bound.Slot::type).toList();
    }

    private Function<List<Batch>, RecursionNode.Step> steps(SetOperations members, PlannedQuery first) {
        QueryContext context = analyzer.context();
        return rows -> {
            long heldBefore = analyzer.heldBytes();
            PlanNode step = analyzer.within(context,
                    () -> analyzer.optimize(members.converted(step(members, first, rows), first.node().layout()))
                            .plan());
            return new RecursionNode.Step(step, analyzer.handOverSince(heldBefore));
        };
    }

    /** The members after the first. In them, the table's name means the given rows, which have the columns of {@code first}. */
    private PlannedQuery step(SetOperations members, PlannedQuery first, List<Batch> rows) {
        SelectScope inner = new SelectScope(analyzer, null, scope);
        inner.define(table.name(), () -> {
            readsItself = true;
            Layout layout = new Layout(
                    first.outputs().stream().map(slot -> analyzer.newSlot(slot.type(), slot.name())).toList());
            List<Batch> batches = rows.stream()
                    .map(batch -> new Batch(layout, batch.columns(), batch.rowCount()))
                    .toList();
            return new PlannedQuery(new ValuesNode(layout, batches), layout.slots(), first.names());
        });
        SelectScope later = members.laterScope(inner);
        return members.concatenate(
                members.union().members().stream().skip(1).map(member -> analyzer.plan(member, later)).toList());
    }
}
