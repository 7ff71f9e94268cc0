package io.millrace.incremental.shape;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.UnaryNode;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import java.util.function.Function;
import java.util.function.Predicate;

/** Says what a value of a plan is in terms of the steps further down. Pure. */
public final class Origins {

    private Origins() {}

    /** Returns the value over the slots of the scans, or of the first aggregation below the step. */
    public static Bound of(Bound value, PlanNode step) {
        return of(value, step, _ -> false);
    }

    /** @param hasNoMatch tells the joins whose right side gives its default values */
    static Bound of(Bound value, PlanNode step, Predicate<JoinNode> hasNoMatch) {
        return switch (step) {
            case ProjectNode project ->
                of(replaced(value, project.layout(), project::valueOf), project.input(), hasNoMatch);
            case JoinNode join -> {
                // The slots after those of both sides are the values of USING, which an INNER or LEFT join takes from its left side.
                int sides = join.left().layout().size() + join.right().layout().size();
                Bound plain = replaced(value, join.layout(), slot -> join.layout().positionOf(slot.id()) < sides ? slot
                        : join.leftKeys().get(join.layout().positionOf(slot.id()) - sides));
                Bound right = hasNoMatch.test(join)
                        ? replaced(plain, join.right().layout(), slot -> Bound.Constant.defaultOf(slot.type()))
                        : of(plain, join.right(), hasNoMatch);
                yield of(right, join.left(), hasNoMatch);
            }
            case AggregateNode _ -> value;
            case UnaryNode other -> of(value, other.input(), hasNoMatch);
            default -> value;
        };
    }

    private static Bound replaced(Bound value, Layout layout, Function<Bound.Slot, Bound> by) {
        return value.replace(part -> part instanceof Bound.Slot slot && layout.has(slot.id()) ? by.apply(slot) : null);
    }

    /** Returns the value without the casts around it that keep different values apart, such as those of a join to a wider type. */
    public static Bound withoutWidening(Bound value) {
        boolean isCast = value.isCall("_CAST") || value.isCall("CAST") || value.isCall("toNullable");
        return isCast && isWidening(value.children().getFirst().type(), value.type())
                ? withoutWidening(value.children().getFirst())
                : value;
    }

    private static boolean isWidening(DataType from, DataType to) {
        DataType narrow = TypeTraits.plain(from);
        DataType wide = TypeTraits.plain(to);
        boolean isWiderInteger = NumberRules.isInteger(narrow) && NumberRules.isInteger(wide)
                && (TypeTraits.isSigned(wide) || !TypeTraits.isSigned(narrow))
                && TypeTraits.widthBytes(wide) > TypeTraits.widthBytes(narrow);
        return narrow.equals(wide) || isWiderInteger;
    }
}
