package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.from.FromAnalyzer;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.function.Trait;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans one SELECT. Used once. */
final class SelectAnalyzer {
    private final Analyzer analyzer;
    private final Query.Select select;
    private final SelectScope scope;
    private final ExpressionBinder binder;
    private List<SelectItems.Item> items = List.of();
    private final GroupingStep grouping;
    private final WindowStep windows;
    private List<SelectScope.Unfolding> afterWindows = List.of();
    /** Those that multiply the groups, and not the rows that are grouped. */
    private List<SelectScope.Unfolding> afterGroups = List.of();
    private @Nullable Bound qualify;
    private final Substitution overGroups = new Substitution(this::overGroup);
    /** Puts the slots of random values in their place once they are drawn before the filter, which may look at them, too. */
    private Substitution overRows = new Substitution(b -> b);
    private boolean aggregated;
    private List<Query.OrderBy> orderBy = List.of();

    SelectAnalyzer(Analyzer analyzer, Query.Select select, @Nullable SelectScope outer) {
        this.analyzer = analyzer;
        this.select = select;
        this.scope = new SelectScope(analyzer, select, outer);
        this.binder = new ExpressionBinder(scope);
        this.grouping = new GroupingStep(binder, select.groupBy(), this::positional);
        this.windows = new WindowStep(analyzer, binder.windows());
    }

    PlannedQuery plan() {
        WithTable.defineAll(select.with(), scope);
        new AliasCollector(scope).collect(select);
        FromAnalyzer tables = new FromAnalyzer(binder);
        scope.use(tables.analyze(select.from()));

        Bound where = condition(select.where(), "WHERE");
        Bound prewhere = condition(select.prewhere(), "PREWHERE");
        if (prewhere != null) {
            tables.checkPrewhere(prewhere);
        }
        Bound filter = prewhere == null ? where
                : where == null ? prewhere : binder.calls().call("and", List.of(prewhere, where));
        int unfoldingsBeforeFilter = scope.unfoldings().size();

        binder.windows().allow(select.windows());
        items = new SelectItems(scope, binder).bind(select.columns());
        grouping.bindKeys(items);
        Bound having = select.having() == null ? null : binder.bind(select.having());
        qualify = select.qualify() == null ? null : binder.bind(select.qualify());
        orderBy = isOrderByAll() ? java.util.Collections.nCopies(items.size(), select.orderBy().getFirst())
                : select.orderBy();
        List<Bound> order = isOrderByAll() ? items.stream().map(SelectItems.Item::value).toList()
                : orderBy.stream().map(o -> positional(o.expression())).toList();
        List<Bound> limitKeys = select.limitBy() == null ? List.of()
                : select.limitBy().keys().stream().map(k -> positional(k)).toList();
        grouping.check(having);
        afterWindows = windows
                .unfoldingsAfter(scope.unfoldings(),
                        Stream.of(Stream.ofNullable(filter), Stream.ofNullable(having), grouping.keys().stream(),
                                scope.aggregates().stream().flatMap(call -> call.arguments().stream()))
                                .flatMap(each -> each));
        aggregated = select.groupBy() != null || !scope.aggregates().isEmpty();
        afterGroups = aggregated ? unfoldingsOfGroups(unfoldingsBeforeFilter) : List.of();
        if (having != null && !aggregated) {
            filter = filter == null ? having : binder.calls().call("and", List.of(filter, having));
            having = null;
            unfoldingsBeforeFilter = scope.unfoldings().size() - afterWindows.size();
        }
        return build(filter, unfoldingsBeforeFilter, having, order, limitKeys);
    }

    /** All that neither the filter, a key nor the argument of an aggregate function needs. The filter needs the first ones. */
    private List<SelectScope.Unfolding> unfoldingsOfGroups(int countOfFilter) {
        List<SelectScope.Unfolding> all = scope.unfoldings();
        Set<Bound.Slot> needed = Parts.slotsOf(Stream.concat(grouping.keys().stream(),
                scope.aggregates().stream().flatMap(call -> call.arguments().stream())).toList());
        List<SelectScope.Unfolding> late = new ArrayList<>();
        // From the last, because an array may come from an earlier unfolding.
        for (SelectScope.Unfolding unfolding : all.subList(countOfFilter, all.size()).reversed()) {
            if (needed.contains(unfolding.slot())) {
                needed.addAll(Parts.slotsOf(List.of(unfolding.array())));
            } else {
                late.addFirst(unfolding);
            }
        }
        return late;
    }

    /** {@code ORDER BY ALL}, in any letter case: by every column of the result, in their order. */
    private boolean isOrderByAll() {
        return select.orderBy().size() == 1
                && select.orderBy().getFirst().expression() instanceof Expression.Identifier i
                && i.joined().equalsIgnoreCase("ALL")
                && scope.aliasOf(i.joined()) == null;
    }

    private @Nullable Bound condition(@Nullable Expression expression, String clause) {
        if (expression == null) {
            return null;
        }
        return requireCondition(scope.withoutAggregates("in " + clause, () -> binder.bind(expression)), clause);
    }

    private Bound requireCondition(Bound bound, String clause) {
        if (!Evaluator.isCondition(bound.type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER,
                    "Invalid type for filter in " + clause + ": " + bound
                            .type()
                            .text() + ". In query " + scope.line());
        }
        return bound;
    }

    /** A bare number is the place of a column in the SELECT list. */
    private Bound positional(Expression expression) {
        if (expression instanceof Literal.IntegerLiteral i && i.value().signum() != 0) {
            int place = i.value().intValue() < 0 ? items.size() + i.value().intValue() + 1 : i.value().intValue();
            if (place < 1 || place > items.size()) {
                throw scope.error(ErrorCode.BAD_ARGUMENTS,
                        "Positional argument number " + i.value() + " is out of bounds. Expected in range [1, "
                                + items.size() + "]");
            }
            return items.get(place - 1).value();
        }
        return binder.bind(expression);
    }

    private PlannedQuery build(@Nullable Bound filter, int unfoldingsBeforeFilter, @Nullable Bound having,
            List<Bound> order,
            List<Bound> limitKeys) {
        long offset = select.offset() == null ? 0 : binder.constantInteger(select.offset(), "OFFSET");
        long limit = select.limit() == null ? Long.MAX_VALUE : binder.constantInteger(select.limit(), "LIMIT");
        long reach = limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : limit + offset;
        List<SelectScope.Unfolding> unfoldings = scope.unfoldings()
                .stream()
                .filter(u -> !afterWindows.contains(u))
                .toList();
        Bound groupFilter = having == null ? null : requireCondition(afterAggregation(having), "HAVING");
        boolean streams = filter == null && !aggregated && order.isEmpty() && !select.distinct() && limitKeys.isEmpty()
                && unfoldings.isEmpty() && qualify == null && binder.windows().calls().isEmpty();

        PlanNode node = scope.from().build().apply(filter, streams ? reach : Long.MAX_VALUE);
        for (int i = 0; i < Math.min(unfoldingsBeforeFilter, unfoldings.size()); i++) {
            node = unfoldings.get(i).of(node);
        }
        if (filter != null) {
            node = draw(node, filter);
            node = new FilterNode(node, overRows.apply(filter));
        }
        for (int i = unfoldingsBeforeFilter; i < unfoldings.size(); i++) {
            if (!afterGroups.contains(unfoldings.get(i))) {
                node = new SelectScope.Unfolding(overRows.apply(unfoldings.get(i).array()),
                        unfoldings.get(i).slot())
                        .of(node);
            }
        }
        node = aggregated ? grouping.plan(aggregate(node), groupFilter) : node;
        for (SelectScope.Unfolding u : unfoldings) {
            if (afterGroups.contains(u)) {
                node = unfoldLate(u, node);
            }
        }
        if (groupFilter != null) {
            node = new FilterNode(node, groupFilter);
        }
        return finish(windowed(node), order, limitKeys, limit, offset, reach);
    }

    private PlanNode windowed(PlanNode input) {
        PlanNode node = windows.plan(input, this::afterAggregation);
        for (SelectScope.Unfolding unfolding : afterWindows) {
            node = unfoldLate(unfolding, node);
        }
        return qualify == null ? node : new FilterNode(node, requireCondition(afterAggregation(qualify), "QUALIFY"));
    }

    private PlanNode unfoldLate(SelectScope.Unfolding unfolding, PlanNode input) {
        Bound array = afterAggregation(unfolding.array());
        if (!array.type().equals(unfolding.array().type())) {
            throw ExpressionBinder.notSupported(
                    "arrayJoin over a key that group_by_use_nulls makes Nullable. Move it to an outer query");
        }
        return new SelectScope.Unfolding(array, unfolding.slot()).of(input);
    }

    private PlannedQuery finish(PlanNode input, List<Bound> order, List<Bound> limitKeys, long limit, long offset,
            long reach) {
        Projection projection = new Projection(analyzer);
        List<Bound.Slot> outputs = new ArrayList<>();
        List<String> names = items.stream().map(SelectItems.Item::name).toList();
        for (SelectItems.Item item : items) {
            Bound value = afterAggregation(item.value());
            DataType type = value.type().equals(item.value().type()) ? item.value().declaredType() : value.type();
            outputs.add(projection.add(value, analyzer.newSlot(type, item.name())));
            analyzer.origins().noteCopy(outputs.getLast(), () -> List.of(item.value()));
        }
        List<OrderColumn> sortKeys = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            Query.OrderBy by = orderBy.get(i);
            // Of two columns with the same expression, the other may be set by INTERPOLATE.
            int named = by.expression() instanceof Expression.Identifier name ? names.indexOf(name.joined()) : -1;
            Boolean nullsFirst = by.nullsFirst();
            sortKeys.add(new OrderColumn(
                    named >= 0 && items.get(named).value().equals(order.get(i)) ? outputs.get(named)
                            : projection.slotOf(afterAggregation(order.get(i))),
                    by.descending(),
                    nullsFirst != null && nullsFirst));
        }
        List<Bound.Slot> limitSlots = new ArrayList<>();
        for (Bound key : limitKeys) {
            limitSlots.add(projection.slotOf(afterAggregation(key)));
        }
        PlanNode node = projection.over(input);
        if (select.distinct()) {
            node = new LimitByNode(node, outputs, 1, 0);
        }
        node = unmerged(node, false);
        if (!sortKeys.isEmpty()) {
            node = new SortNode(node, sortKeys, limitSlots.isEmpty() && !select.withTies() ? reach : Long.MAX_VALUE);
        }
        Query.LimitBy limitBy = select.limitBy();
        if (limitBy != null) {
            Expression by = limitBy.offset();
            node = new LimitByNode(node, limitSlots, binder.constantInteger(limitBy.limit(), "LIMIT BY"), by == null ? 0
                    : binder.constantInteger(by, "OFFSET"));
        }
        if (orderBy.stream().anyMatch(by -> by.fill() != null)) {
            FillNode filled = new FillStep(binder).plan(new PlannedQuery(node, outputs, names), orderBy, sortKeys,
                    select.interpolate());
            // A column that repeats a key is filled with it.
            outputs.replaceAll(
                    slot -> filled.interpolations().containsKey(slot) ? slot : projection.twinOf(slot, filled.keys()));
            node = filled;
        }
        if (select.withTies()) {
            node = new TiesNode(node, sortKeys, limit, offset);
        } else if (select.limit() != null || select.offset() != null) {
            node = new LimitNode(node, limit, offset);
        }
        return new PlannedQuery(unmerged(node, true), outputs, names);
    }

    private PlanNode unmerged(PlanNode node, boolean isWhole) {
        SpreadSelect spread = scope.spread();
        return spread == null ? node : spread.unmerged(node, isWhole);
    }

    /** rand() and the like have one value in a row, whether WHERE or SELECT asks for it. */
    private PlanNode draw(PlanNode input, Bound filter) {
        if (!filter.isVolatile()) {
            return input;
        }
        Map<Bound, Bound.Slot> drawn = new LinkedHashMap<>();
        Parts.each(filter, b -> {
            if (b instanceof Bound.Call c && c.function().has(Trait.VOLATILE)
                    && !Parts.any(c, p -> p instanceof Bound.Parameter)) {
                drawn.computeIfAbsent(c, d -> analyzer.newSlot(d.type(), c.function().name()));
            }
        });
        overRows = new Substitution(drawn::get);
        return ProjectNode.adding(input, drawn.keySet(), drawn.values());
    }

    private AggregateNode aggregate(PlanNode input) {
        List<Bound> keys = grouping.keys();
        List<Bound.Slot> slots = new ArrayList<>(grouping.keySlots());
        scope.aggregates().forEach(call -> slots.add(call.slot()));
        return new AggregateNode(input, keys, scope.aggregates(), new Layout(slots), keys.isEmpty())
                .map(overRows::apply);
    }

    /** The expression over the aggregation's output: keys and aggregates by their slots, nothing else. */
    private Bound afterAggregation(Bound expression) {
        return aggregated ? overGroups.apply(expression) : overRows.apply(expression);
    }

    private @Nullable Bound overGroup(Bound b) {
        Bound key = grouping.resultOf(b);
        if (key != null) {
            return key;
        }
        SpreadSelect spread = scope.spread();
        Bound onInitiator = spread == null ? null : spread.afterMerge(b);
        if (onInitiator != null) {
            return overGroups.apply(onInitiator);
        }
        if (b instanceof Bound.Slot s) {
            Bound window = windows.resultOf(s);
            if (window != null) {
                return window;
            }
            if (grouping.needsGroups(s) || isLateUnfolding(s) || scope.isOuterValue(s)) {
                return s;
            }
            throw new UserException(ErrorCode.NOT_AN_AGGREGATE, "Column '" + s.name()
                    + "' is not under aggregate function and not in GROUP BY keys. In query " + scope.line());
        }
        return grouping.usesNulls() ? grouping.retyped(b, overGroups::apply) : null;
    }

    private boolean isLateUnfolding(Bound.Slot slot) {
        return scope.unfoldings()
                .stream()
                .anyMatch(u -> u.slot().id() == slot.id()
                        && (afterGroups.contains(u) || afterWindows.contains(u)));
    }
}
