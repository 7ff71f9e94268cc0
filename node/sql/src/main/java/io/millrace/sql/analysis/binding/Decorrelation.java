package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.OuterRowsNode;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the plan of a subquery for one outer row into a plan for many. The outer rows are joined with each part of the plan that does
 * not depend on them, by the equalities of the filter above that part. The steps from there on carry the outer row along, and group,
 * limit and partition by its number. Used once.
 */
final class Decorrelation {
    private final CallBinder calls;
    private final Analyzer analyzer;
    private final PlanNode original;
    private final Predicate<Bound> isOuterValue;
    private final Function<String, UserException> refusal;
    /** The steps that read an outer value, and the steps above them. */
    private final Set<PlanNode> dependent = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The parts of their expressions. */
    private final Set<Bound> read = new HashSet<>();
    /** Expressions of outer values alone, with their slots in the outer rows. */
    private final Map<Bound, Bound.Slot> arguments = new LinkedHashMap<>();
    private final Substitution overOuterRows = new Substitution(arguments::get);
    private final OuterRowsNode outerRows;

    /** @param refusal completes "a correlated subquery …" */
    Decorrelation(ExpressionBinder binder, PlanNode plan, Predicate<Bound> isOuterValue,
            Function<String, UserException> refusal) {
        this.calls = binder.calls();
        this.analyzer = binder.scope().analyzer();
        this.original = plan;
        this.isOuterValue = isOuterValue;
        this.refusal = refusal;
        survey(plan);
        this.outerRows = new OuterRowsNode(new Layout(List.of(newRowNumber())).plus(arguments.values()));
    }

    OuterRowsNode outerRows() {
        return outerRows;
    }

    /** What the outer rows have after their number. */
    List<Bound> arguments() {
        return List.copyOf(arguments.keySet());
    }

    /** Its layout has the slots of the outer rows too. */
    PlanNode plan() {
        return forAll(original);
    }

    private void survey(PlanNode node) {
        node.inputs().forEach(this::survey);
        if (node.inputs().stream().noneMatch(dependent::contains)
                && node.expressions().stream().noneMatch(this::readsOuter)) {
            return;
        }
        dependent.add(node);
        List<Bound> expressions = node.expressions();
        if (node instanceof FilterNode filter) {
            // Its conditions go to different places.
            expressions = Parts.conjuncts(filter.condition());
            addKeyArguments(expressions);
        }
        Set<Bound> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Bound expression : expressions) {
            Parts.each(expression, read::add);
            addArguments(expression, visited);
        }
    }

    /** With {@code k = id % 10}, ten answers serve all rows. A key may fail, so it moves out only if nothing guards it. */
    private void addKeyArguments(List<Bound> conditions) {
        if (conditions.stream().noneMatch(this::isOnlyOuter)) {
            conditions.stream()
                    .filter(Decorrelation::isEquality)
                    .flatMap(equality -> equality.children().stream())
                    .filter(this::isOnlyOuter)
                    .forEach(this::addArgument);
        }
    }

    /** The largest parts, because they have the fewest different values. */
    private void addArguments(Bound expression, Set<Bound> visited) {
        if (!visited.add(expression) || arguments.containsKey(expression)) {
            return;
        }
        if (!expression.mayThrow() && isOnlyOuter(expression)) {
            addArgument(expression);
        } else {
            expression.children().forEach(child -> addArguments(child, visited));
        }
    }

    private void addArgument(Bound value) {
        arguments.computeIfAbsent(value, _ -> analyzer.newSlot(value.type(), "outer"));
    }

    private boolean readsOuter(Bound expression) {
        return Parts.any(expression, isOuterValue);
    }

    private boolean isOnlyOuter(Bound expression) {
        return readsOuter(expression) && !expression.isVolatile() && !Parts.readsOuterParameter(expression)
                && Parts.readsOnly(expression, isOuterValue::test);
    }

    private PlanNode forAll(PlanNode plan) {
        if (!dependent.contains(plan)) {
            return joined(plan, List.of());
        }
        Bound.Slot number = outerRows.rowNumber();
        return switch (plan) {
            case FilterNode node -> filtered(node, List.of());
            case ProjectNode node -> new ProjectNode(forAll(node.input()),
                    concat(over(node.expressions()), slots(outerRows)), withOuterRows(node));
            case ArrayJoinNode node -> {
                PlanNode input = forAll(node.input());
                yield new ArrayJoinNode(input, over(node.arrays()), node.layoutOver(List.of(input)), node.keepEmpty());
            }
            case AggregateNode node -> aggregated(node);
            case WindowNode node -> windowed(node);
            case SortNode node -> new SortNode(forAll(node.input()), node.keys(), Long.MAX_VALUE);
            case LimitNode node -> new LimitByNode(forAll(node.input()), List.of(number), node.limit(), node.offset());
            case LimitByNode node -> new LimitByNode(forAll(node.input()), concat(List.of(number), node.keys()),
                    node.limit(), node.offset());
            case UnionNode node ->
                new UnionNode(node.inputs().stream().map(this::inOrder).toList(), withOuterRows(node));
            case SetFilterNode node ->
                new SetFilterNode(inOrder(node.left()), inOrder(node.right()), node.keepsMatched());
            case SettingsNode node -> node.withInput(forAll(node.input()));
            case BarrierNode node -> node.withInput(forAll(node.input()));
            case JoinNode node -> leftForAll(node);
            case GroupingNode _ -> throw refusal.apply("with ROLLUP, CUBE, GROUPING SETS or WITH TOTALS");
            case FillNode _ -> throw refusal.apply("with WITH FILL");
            case TiesNode _ -> throw refusal.apply("with WITH TIES");
            case PasteNode _ -> throw refusal.apply("that reads the outer query in a PASTE JOIN");
            case RecursionNode _ -> throw refusal.apply("that reads the outer query in WITH RECURSIVE");
            case ExchangeNode _,ScanNode _,ValuesNode _,OuterRowsNode _ ->
                throw new IllegalStateException("no expressions: " + plan);
        };
    }

    /** @param later conditions of the filters directly above */
    private PlanNode filtered(PlanNode plan, List<Bound> later) {
        if (!dependent.contains(plan)) {
            return joined(plan, later);
        }
        return plan instanceof FilterNode filter
                ? filtered(filter.input(), concat(Parts.conjuncts(filter.condition()), later))
                : calls.filtered(forAll(plan), over(later));
    }

    /** The pairs of an outer row and a row of an independent plan that fulfil the conditions. */
    private PlanNode joined(PlanNode independent, List<Bound> conditions) {
        List<Bound> onOuter = new ArrayList<>();
        List<Bound> onInner = new ArrayList<>();
        List<Bound> onPairs = new ArrayList<>();
        conditions.forEach(each -> (!readsOuter(each) ? onInner : isOnlyOuter(each) ? onOuter : onPairs).add(each));
        List<Bound> outerKeys = new ArrayList<>();
        List<Bound> innerKeys = new ArrayList<>();
        // An equality stays among the conditions, because as keys two NaNs are equal.
        onPairs.stream().filter(Decorrelation::isEquality).forEach(each -> addKeys(each, outerKeys, innerKeys));
        PlanNode inner = calls.filtered(independent, onInner);
        if (!conditions.isEmpty()) {
            // Only expressions follow a filter, so no other column has to be held.
            inner = ProjectNode.picking(inner, slots(inner).stream().filter(read::contains).toList());
        }
        PlanNode outer = calls.filtered(outerRows, over(onOuter));
        PlanNode pairs = new JoinNode(outer, inner, over(outerKeys), innerKeys, null, null,
                innerKeys.isEmpty() ? JoinNode.Kind.CROSS : JoinNode.Kind.INNER,
                outerRows.layout().plus(slots(inner)));
        return calls.filtered(pairs, over(onPairs));
    }

    private static boolean isEquality(Bound condition) {
        return condition.isCall("equals") || condition.isCall("isNotDistinctFrom");
    }

    private void addKeys(Bound equality, List<Bound> outerKeys, List<Bound> innerKeys) {
        List<Bound> sides = isOnlyOuter(equality.children().getFirst()) ? equality.children()
                : equality.children().reversed();
        DataType type = isOnlyOuter(sides.getFirst()) && !readsOuter(sides.getLast()) ? keyType(sides) : null;
        if (type != null) {
            outerKeys.add(key(sides.getFirst(), type, equality));
            innerKeys.add(key(sides.getLast(), type, equality));
        }
    }

    /** In a join NULL matches nothing, but inside a tuple it matches NULL. */
    private Bound key(Bound side, DataType type, Bound equality) {
        Bound value = analyzer.cast(side, type);
        return equality.isCall("equals") ? value : calls.call("tuple", List.of(value));
    }

    /** Null if equal values need not be the same in any type, as a Date and its text. */
    private static @Nullable DataType keyType(List<Bound> sides) {
        List<DataType> types = sides.stream().map(side -> TypeTraits.withoutLowCardinality(side.type())).toList();
        if (types.stream().anyMatch(type -> type instanceof MixedType || SchemalessType.isIn(type))) {
            return null;
        }
        try {
            return Supertype.of(types);
        } catch (UserException e) {
            if (e.code() != ErrorCode.NO_COMMON_TYPE) {
                throw e;
            }
            return null;
        }
    }

    /** Without GROUP BY, an outer row that met no rows has a group too, of defaults. */
    private PlanNode aggregated(AggregateNode node) {
        Bound.Slot number = newRowNumber();
        List<AggregateCall> aggregates = node.calls().stream().map(call -> call.map(overOuterRows::apply)).toList();
        PlanNode groups = new AggregateNode(forAll(node.input()),
                concat(List.of(outerRows.rowNumber()), over(node.keys())), aggregates,
                new Layout(concat(List.of(number), slots(node))), false);
        return new JoinNode(outerRows, groups, List.of(outerRows.rowNumber()), List.of(number), null, null,
                node.oneGroup() ? JoinNode.Kind.LEFT : JoinNode.Kind.INNER,
                outerRows.layout().plus(slots(groups)));
    }

    private PlanNode windowed(WindowNode node) {
        PlanNode input = forAll(node.input());
        return new WindowNode(input,
                concat(List.of(new OrderColumn(outerRows.rowNumber(), false, false)), node.partitionBy()),
                node.orderBy(),
                node.calls()
                        .stream()
                        .map(call -> new WindowNode.Call(call.function(), over(call.arguments())))
                        .toList(),
                node.layoutOver(List.of(input)));
    }

    /** Only where each left row finds its matches by itself. */
    private PlanNode leftForAll(JoinNode node) {
        if (dependent.contains(node.right()) || node.expressions().stream().anyMatch(this::readsOuter)
                || node.kind().isSwapped() || node.kind() == JoinNode.Kind.FULL
                || node.kind() == JoinNode.Kind.INNER_ANY) {
            throw refusal.apply("that reads the outer query in this JOIN; move that condition to WHERE");
        }
        return node.withInputs(List.of(forAll(node.left()), node.right()));
    }

    /** For the steps that match columns by position. */
    private PlanNode inOrder(PlanNode plan) {
        return ProjectNode.picking(forAll(plan), withOuterRows(plan).slots());
    }

    private List<Bound> over(List<Bound> expressions) {
        return overOuterRows.all(expressions);
    }

    private Bound.Slot newRowNumber() {
        return analyzer.newSlot(NumberType.UINT32, "outer row");
    }

    private Layout withOuterRows(PlanNode node) {
        return node.layout().plus(slots(outerRows));
    }

    private static List<Bound.Slot> slots(PlanNode node) {
        return node.layout().slots();
    }

    private static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
        return Stream.<T> concat(first.stream(), second.stream()).toList();
    }
}
