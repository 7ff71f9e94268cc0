package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.WindowCalls;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The GROUP BY of one SELECT: its keys, and the sets and totals made of them. */
final class GroupingStep {
    private static final int MAX_CUBE_KEYS = 16;

    private final SelectScope scope;
    private final ExpressionBinder binder;
    private final WindowCalls windows;
    private final Query.GroupBy clause;
    private final Function<Expression, Bound> positional;
    private final List<Bound> keys = new ArrayList<>();
    private final List<Bound.Slot> keySlots = new ArrayList<>();
    /** The keys of each element of the clause, by their places. */
    private final List<List<Integer>> elements = new ArrayList<>();

    /** @param positional binds an expression that may be a place in the SELECT list */
    GroupingStep(ExpressionBinder binder, Query.@Nullable GroupBy written, Function<Expression, Bound> positional) {
        this.scope = binder.scope();
        this.binder = binder;
        this.windows = binder.windows();
        this.clause = written == null ? new Query.GroupBy(Query.GroupBy.Kind.PLAIN, List.of(), false) : written;
        this.positional = positional;
    }

    List<Bound> keys() {
        return keys;
    }

    /** The slots in which the aggregation by all keys puts the keys. */
    List<Bound.Slot> keySlots() {
        return keySlots;
    }

    /** Whether keys become Nullable. */
    boolean usesNulls() {
        return clause.hasSets() && scope.analyzer().setting(QuerySettings.GROUP_BY_USE_NULLS);
    }

    /** Whether the aggregation by all keys is all there is to do. */
    private boolean isPlain() {
        return !clause.hasSets() && !clause.withTotals() && windows.groupings().isEmpty();
    }

    void bindKeys(List<SelectItems.Item> items) {
        if (clause.isAll()) {
            items.forEach(item -> addKeysOf(item.value()));
        }
        for (Expression element : binder.matchers().expand(clause.keys())) {
            elements.add(keysOf(element).stream().map(this::addKey).distinct().toList());
        }
    }

    private List<Bound> keysOf(Expression element) {
        if (element.withoutAlias() instanceof Expression.TupleExpression tuple) {
            return tuple.elements().stream().map(this::key).toList();
        }
        List<Expression> members = binder.calls().tupleOf(element);
        if (members != null && clause.kind() == Query.GroupBy.Kind.GROUPING_SETS) {
            return members.stream().map(this::key).toList();
        }
        // A tuple is also split behind its alias, so that its members can be used; a number in it is no positional argument.
        return members == null || members.isEmpty() ? List.of(key(element))
                : members.stream().map(e -> e instanceof Literal ? binder.bind(e) : key(e)).toList();
    }

    private Bound key(Expression key) {
        Bound bound = scope.withoutAggregates("in GROUP BY", () -> positional.apply(key));
        if (scope.containsAggregate(bound)) {
            throw new UserException(ErrorCode.ILLEGAL_AGGREGATION, "Aggregate function is found in GROUP BY in query");
        }
        windows.refuseAny(bound, "in GROUP BY");
        return bound;
    }

    /** GROUP BY ALL: of what stands beside an aggregate in one expression, the largest parts without one are keys. */
    private void addKeysOf(Bound bound) {
        if (needsGroups(bound) || windows.hasWindow(bound)) {
            bound.children().stream().filter(c -> !(c instanceof Bound.Constant)).forEach(this::addKeysOf);
        } else {
            addKey(bound);
        }
    }

    /** Whether the expression has an aggregate function or {@code grouping} in it. */
    boolean needsGroups(Bound bound) {
        return scope.containsAggregate(bound) || windows.hasGrouping(bound);
    }

    private int addKey(Bound key) {
        if (!keys.contains(key)) {
            keys.add(key);
            keySlots.add(scope.analyzer().newSlot(key.type(), "key"));
        }
        return keys.indexOf(key);
    }

    /** What stands for a key after this step; null if the expression is no key. */
    @Nullable
    Bound resultOf(Bound expression) {
        int key = keys.indexOf(expression);
        return key < 0 ? null : expression instanceof Bound.Constant ? expression : output(keySlots.get(key));
    }

    private Bound.Slot output(Bound.Slot key) {
        return usesNulls() ? new Bound.Slot(key.id(), TypeTraits.asNullable(key.type()), key.name()) : key;
    }

    /** Called when all clauses are bound. */
    void check(@Nullable Bound having) {
        scope.aggregates()
                .forEach(call -> call.arguments()
                        .forEach(argument -> windows.refuseAny(argument, "inside an aggregate function")));
        if (having != null) {
            windows.refuseWindow(having, "in HAVING");
        }
        if (!windows.groupings().keySet().stream().allMatch(keys::containsAll)) {
            throw new UserException(keys.isEmpty() ? ErrorCode.ILLEGAL_AGGREGATION : ErrorCode.BAD_ARGUMENTS,
                    "The arguments of grouping must be keys of GROUP BY. In query " + scope.line());
        }
        if (!clause.withTotals()) {
            return;
        }
        KnownSettings.get()
                .check(QuerySettings.TOTALS_MODE.name(), scope.analyzer().setting(QuerySettings.TOTALS_MODE));
        if (keys.isEmpty() && scope.aggregates().isEmpty()) {
            throw ExpressionBinder.notSupported("WITH TOTALS without aggregation");
        }
        if (clause.kind() == Query.GroupBy.Kind.GROUPING_SETS || (clause.hasSets() && having != null)) {
            throw ExpressionBinder
                    .notSupported("WITH TOTALS together with GROUPING SETS, or with ROLLUP or CUBE and HAVING");
        }
    }

    /** @param having over the result of this step */
    PlanNode plan(AggregateNode byAllKeys, @Nullable Bound having) {
        if (isPlain()) {
            return byAllKeys;
        }
        List<Bound.Slot> slots = new ArrayList<>(keySlots.stream().map(this::output).toList());
        byAllKeys.calls().forEach(call -> slots.add(call.slot()));
        slots.addAll(windows.groupings().values());
        if (clause.withTotals() && having != null
                && Parts.any(having, part -> part instanceof Bound.Slot && !slots.contains(part))) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "HAVING cannot use arrayJoin together with WITH TOTALS. In query " + scope.line());
        }
        List<List<Integer>> groupings = windows.groupings()
                .keySet()
                .stream()
                .map(arguments -> arguments.stream().map(keys::indexOf).toList())
                .toList();
        return new GroupingNode(byAllKeys, sets(), groupings, clause.kind() == Query.GroupBy.Kind.GROUPING_SETS,
                clause.withTotals(), having, new Layout(slots));
    }

    private List<List<Integer>> sets() {
        List<Integer> all = IntStream.range(0, keys.size()).boxed().toList();
        List<Integer> varying = all.stream().filter(key -> !(keys.get(key) instanceof Bound.Constant)).toList();
        return switch (clause.kind()) {
            case PLAIN, ALL -> List.of(all);
            case GROUPING_SETS -> elements;
            case ROLLUP -> IntStream.rangeClosed(0, varying.size())
                    .mapToObj(dropped -> varying.subList(0, varying.size() - dropped))
                    .toList();
            case CUBE -> subsets(varying);
        };
    }

    private List<List<Integer>> subsets(List<Integer> places) {
        int count = places.size();
        if (count > MAX_CUBE_KEYS) {
            throw ExpressionBinder.notSupported("CUBE with " + count + " keys; the most is " + MAX_CUBE_KEYS);
        }
        scope.analyzer().context().allowance().hold(((long) Long.BYTES * count) << count);
        return IntStream.range(0, 1 << count)
                .mapToObj(dropped -> IntStream.range(0, count)
                        .filter(i -> (dropped & (1 << (count - 1 - i))) == 0)
                        .mapToObj(places::get)
                        .toList())
                .toList();
    }

    /** Binds an expression again after {@code overGroups} has made a part of it Nullable; null if no type has changed. */
    @Nullable
    Bound retyped(Bound expression, UnaryOperator<Bound> overGroups) {
        List<Bound> parts = expression.children().stream().map(overGroups).toList();
        if (parts.stream().map(Bound::type).toList().equals(expression.children().stream().map(Bound::type).toList())) {
            return null;
        }
        DataType nullable = TypeTraits.asNullable(expression.type());
        return switch (expression) {
            case Bound.Call call when call.function().name().equals("_CAST") && parts.size() == 1 ->
                scope.analyzer().cast(parts.getFirst(), nullable);
            case Bound.Call call -> binder.calls().call(call.function(), parts);
            case Bound.Membership in -> membership(in, parts);
            default -> throw ExpressionBinder.notSupported(
                    "a lambda over a key that group_by_use_nulls makes Nullable. Move it to an outer query");
        };
    }

    /** The set was made for the old types, so NULL must not reach it. */
    private Bound membership(Bound.Membership in, List<Bound> values) {
        List<Bound> asBefore = new ArrayList<>(values);
        List<Bound> branches = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            DataType before = in.values().get(i).type();
            if (!values.get(i).type().equals(before)) {
                branches.add(binder.calls().call("isNull", List.of(values.get(i))));
                branches.add(Literals.of(Literal.NullLiteral.NULL));
                asBefore.set(i,
                        scope.analyzer().cast(binder.calls().call("assumeNotNull", List.of(values.get(i))), before));
            }
        }
        branches.add(new Bound.Membership(asBefore, in.set(), in.negated(), in.type()));
        return binder.calls().call("multiIf", branches);
    }
}
