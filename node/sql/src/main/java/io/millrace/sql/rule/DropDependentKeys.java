package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** {@code GROUP BY x, x + 1, 'a'} groups by {@code x} alone, and computes the other keys once for each group. */
final class DropDependentKeys implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof AggregateNode groups) || groups.keys().size() < 2) {
            return node;
        }
        List<Bound> keys = groups.keys();
        Set<Bound> telling = keys.stream().filter(key -> Keys.isExact(key.type())).collect(Collectors.toSet());
        IdentityHashMap<Bound, Boolean> known = new IdentityHashMap<>();
        List<Bound> kept = new ArrayList<>();
        List<Bound.Slot> slots = new ArrayList<>();
        Map<Bound, Bound> keptSlots = new HashMap<>();
        List<Bound> outputs = new ArrayList<>(groups.layout().slots());
        for (int i = 0; i < keys.size(); i++) {
            Bound key = keys.get(i);
            // One key has to stay: without any, no rows would make one group.
            if (key.isVolatile() || !follows(key, telling, known) || (i == keys.size() - 1 && kept.isEmpty())) {
                kept.add(key);
                slots.add(groups.layout().slots().get(i));
                keptSlots.put(key, slots.getLast());
            }
        }
        if (kept.size() == keys.size()) {
            return node;
        }
        Substitution overGroups = new Substitution(part -> part instanceof Bound.Constant ? part : keptSlots.get(part));
        for (int i = 0; i < keys.size(); i++) {
            outputs.set(i, overGroups.apply(keys.get(i)));
        }
        groups.calls().forEach(call -> slots.add(call.slot()));
        return new ProjectNode(new AggregateNode(groups.input(), kept, groups.calls(), new Layout(slots), false),
                outputs, groups.layout());
    }

    /** Whether the expression reads columns only through smaller expressions that are among the keys. */
    private static boolean follows(Bound expression, Set<Bound> keys, IdentityHashMap<Bound, Boolean> known) {
        Boolean answer = known.get(expression);
        if (answer == null) {
            answer = !(expression instanceof Bound.Slot)
                    && expression.children()
                            .stream()
                            .allMatch(part -> keys.contains(part) || follows(part, keys, known));
            known.put(expression, answer);
        }
        return answer;
    }
}
