package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.fragment.Portability;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the shards compute and send for a step that stays on the initiator: the portable parts of its expressions. So a path of a JSON
 * column travels without the column, and a column that only a filter has needed does not travel. Used once.
 */
final class SentValues {
    private final Portability portability;
    private final ExpressionFactory expressions;
    private final Set<Bound> outermost;
    /** Equal calls of rand() in one step are one value, so such a step is not taken apart. */
    private final boolean takesColumns;
    private final Map<Bound, Bound.Slot> sent = new LinkedHashMap<>();
    private final Substitution overSent = new Substitution(this::slotOf);

    SentValues(PlanNode step, Portability portability, ExpressionFactory expressions) {
        this.portability = portability;
        this.expressions = expressions;
        this.outermost = Set.copyOf(step.expressions());
        this.takesColumns = Effects.isVolatile(step);
    }

    /** An expression of the step, over what is sent. */
    Bound over(Bound value) {
        return overSent.apply(value);
    }

    /** An inner part may be in a branch that guards it, and then goes only if it cannot fail. */
    private @Nullable Bound slotOf(Bound part) {
        if (part instanceof Bound.Slot slot) {
            return sent.computeIfAbsent(slot, _ -> slot);
        }
        boolean isSent = !takesColumns && !(part instanceof Bound.Constant) && portability.allows(part)
                && !Parts.readsOuterParameter(part) && (outermost.contains(part) || Effects.isHarmless(part));
        return isSent ? sent.computeIfAbsent(part, _ -> expressions.newSlot(part.type(), "value")) : null;
    }

    /** After the last call of {@link #over}. */
    ExchangeNode from(ExchangeNode rows) {
        if (sent.isEmpty()) {
            sent.put(Slots.ONE, expressions.newSlot(Slots.ONE.type(), "row"));
        }
        return rows.withFragment(
                new ProjectNode(rows.fragment(), List.copyOf(sent.keySet()), new Layout(List.copyOf(sent.values()))));
    }
}
