package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.Equality;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What pairs the rows of two sides, taken apart: equalities between the sides are hash keys, conditions of one side filter it, and the
 * rest is tried on pairs. Owned by one join.
 */
final class JoinCondition {
    /** A key that equals itself. */
    static final Bound TRUE = Bound.Constant.of(NumberType.UINT8, 1);
    private static final Bound FALSE = Bound.Constant.of(NumberType.UINT8, 0);

    private static final Set<String> INEQUALITIES = Set.of("less", "lessOrEquals", "greater", "greaterOrEquals");

    private final ExpressionBinder binder;
    private final IntPredicate ownsLeft;
    private final IntPredicate ownsRight;
    private final List<Bound> leftKeys = new ArrayList<>();
    private final List<Bound> rightKeys = new ArrayList<>();
    private final List<Bound> onLeft = new ArrayList<>();
    private final List<Bound> onRight = new ArrayList<>();
    private final List<Bound> onBoth = new ArrayList<>();
    private @Nullable AsofCondition asof;

    JoinCondition(ExpressionBinder binder, IntPredicate ownsLeft, IntPredicate ownsRight) {
        this.binder = binder;
        this.ownsLeft = ownsLeft;
        this.ownsRight = ownsRight;
    }

    JoinCondition copy() {
        JoinCondition copy = new JoinCondition(binder, ownsLeft, ownsRight);
        copy.leftKeys.addAll(leftKeys);
        copy.rightKeys.addAll(rightKeys);
        copy.onLeft.addAll(onLeft);
        copy.onRight.addAll(onRight);
        copy.onBoth.addAll(onBoth);
        copy.asof = asof;
        return copy;
    }

    List<Bound> leftKeys() {
        return leftKeys;
    }

    List<Bound> rightKeys() {
        return rightKeys;
    }

    List<Bound> onLeft() {
        return onLeft;
    }

    List<Bound> onRight() {
        return onRight;
    }

    List<Bound> onBoth() {
        return onBoth;
    }

    @Nullable
    AsofCondition asof() {
        return asof;
    }

    /** Makes the one condition on both sides the inequality of an ASOF JOIN. */
    void takeAsof(Expression written) {
        if (onBoth.size() == 1 && onBoth.removeFirst() instanceof Bound.Call call
                && INEQUALITIES.contains(call.function().name())) {
            boolean isLeftFirst = isOf(call.arguments().getFirst(), ownsLeft);
            List<Bound> sides = isLeftFirst ? call.arguments() : call.arguments().reversed();
            if (isOf(sides.getFirst(), ownsLeft) && isOf(sides.getLast(), ownsRight)) {
                String name = call.function().name();
                setAsof(sides.getFirst(), sides.getLast(), name.startsWith("greater") == isLeftFirst,
                        !name.endsWith("Equals"));
                return;
            }
        }
        throw new UserException(ErrorCode.INVALID_JOIN_ON_EXPRESSION,
                "ASOF JOIN needs equalities and exactly one inequality between its sides, not "
                        + QueryLine.of(written));
    }

    /** Call it after the keys are added. */
    AsofCondition setAsof(Bound left, Bound right, boolean looksBack, boolean isStrict) {
        if (leftKeys.isEmpty()) {
            throw ExpressionBinder.notSupported("ASOF JOIN without an equality between its sides");
        }
        DataType type = Supertype.of(TypeTraits.withoutLowCardinality(left.type()),
                TypeTraits.withoutLowCardinality(right.type()));
        if (TypeTraits.plain(type).shape().widthBytes() == 0) {
            throw new UserException(ErrorCode.BAD_TYPE_OF_FIELD,
                    "ASOF JOIN compares numbers and times, not " + type.text());
        }
        Analyzer analyzer = binder.scope().analyzer();
        asof = new AsofCondition(analyzer.cast(left, type), analyzer.cast(right, type), looksBack, isStrict);
        return asof;
    }

    /** Adds a pair of keys in their common type, which it returns. */
    DataType addKeys(Bound left, Bound right) {
        DataType type = Supertype.toCompare(left.type(), right.type());
        SchemalessType.refuseAsKey(type, "the keys of JOIN", ErrorCode.ILLEGAL_COLUMN);
        leftKeys.add(binder.scope().analyzer().cast(left, type));
        rightKeys.add(binder.scope().analyzer().cast(right, type));
        return type;
    }

    void add(Bound condition) {
        for (Bound part : Parts.conjuncts(condition)) {
            if (!addEquality(part) && !addNullSafe(part)) {
                (isOf(part, ownsRight) ? onRight : isOf(part, ownsLeft) ? onLeft : onBoth).add(part);
            }
        }
    }

    /**
     * Takes from the filter behind the join what makes it read and pair less. All of the filter still has to hold behind it, so that
     * what is not taken is not lost, and what compares otherwise than keys do may be left out.
     */
    void addFilter(Bound filter, boolean keepsLeft, boolean keepsRight) {
        for (Bound part : Parts.conjuncts(filter)) {
            if (part.mayThrow() || part.isVolatile()) {
                continue;
            }
            if (keepsLeft && keepsRight && addNullSafe(part)) {
                continue;
            }
            if (keepsLeft && keepsRight && hasAlternatives(part)) {
                onBoth.add(part);
            } else if (keepsLeft && isOf(part, ownsLeft)) {
                onLeft.add(part);
            } else if (keepsRight && isOf(part, ownsRight)) {
                onRight.add(part);
            }
        }
    }

    /** Conditions of left rows that must not drop them become keys that match nothing where they do not hold. */
    void keysOfLeftConditions(List<Bound> conditions) {
        onLeft.removeAll(conditions);
        conditions.forEach(c -> addKeys(truth(c), TRUE));
    }

    void keysOfRightConditions(List<Bound> conditions) {
        onRight.removeAll(conditions);
        conditions.forEach(c -> addKeys(TRUE, truth(c)));
    }

    private Bound truth(Bound condition) {
        return binder.calls().call("notEquals", List.of(condition, FALSE));
    }

    private boolean addEquality(Bound part) {
        if (!(part instanceof Bound.Call call && call.function().name().equals("equals"))) {
            return false;
        }
        Bound a = call.arguments().get(0);
        Bound b = call.arguments().get(1);
        if (a instanceof Bound.Constant || b instanceof Bound.Constant) {
            return false;
        }
        if (isOf(a, ownsLeft) && isOf(b, ownsRight)) {
            addKeys(a, b);
            return true;
        }
        if (isOf(b, ownsLeft) && isOf(a, ownsRight)) {
            addKeys(b, a);
            return true;
        }
        return false;
    }

    /**
     * Returns whether the key says all that the condition does. Inside a tuple, NULL is a value like any other. What may fail is no
     * key, since other conditions may guard it.
     */
    private boolean addNullSafe(Bound part) {
        Equality equality = Equality.of(part, ownsLeft, ownsRight).orElse(null);
        if (equality == null || part.mayThrow()) {
            return false;
        }
        UnaryOperator<Bound> key = value -> equality.matchesNull()
                ? binder.calls().call("tuple", List.of(binder.calls().cast(value, equality.type())))
                : value;
        addKeys(key.apply(equality.first()), key.apply(equality.second()));
        return equality.isExact();
    }

    /** Whether the join itself can test {@link #onBoth}, and look up the rows that may fulfil it. */
    boolean hasAlternatives() {
        return onBoth.stream().anyMatch(this::hasAlternatives) && onBoth.stream().allMatch(this::isOfBoth);
    }

    private boolean hasAlternatives(Bound condition) {
        return isOfBoth(condition) && !Equality.ofAlternatives(condition, ownsLeft, ownsRight).isEmpty();
    }

    /** False if it reads a column of an outer query, or one that is made behind the join. */
    private boolean isOfBoth(Bound condition) {
        return isOf(condition, ownsLeft.or(ownsRight));
    }

    /** Their AND; null if there are none. */
    static @Nullable Bound all(List<Bound> conditions, ExpressionBinder binder) {
        return conditions.isEmpty() ? null : binder.calls().and(conditions);
    }

    /** Whether it needs no other columns than the side's. */
    static boolean isOf(Bound bound, IntPredicate owns) {
        return Parts.readsOnly(bound, slot -> owns.test(slot.id()));
    }
}
