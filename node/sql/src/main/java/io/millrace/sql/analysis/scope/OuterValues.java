package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What one subquery reads of the query around it. Inside, each such value is a slot that no step of the plan makes. */
public final class OuterValues {
    private final Analyzer analyzer;
    private final Function<List<String>, @Nullable Bound> names;
    private final Map<Bound, Bound.Slot> slots = new HashMap<>();
    private final Map<Bound.Slot, Bound> values = new HashMap<>();

    /** @param names what a name means at the place of the subquery */
    public OuterValues(Analyzer analyzer, Function<List<String>, @Nullable Bound> names) {
        this.analyzer = analyzer;
        this.names = names;
    }

    @Nullable
    Bound find(List<String> parts) {
        Bound value = names.apply(parts);
        if (value == null || value instanceof Bound.Constant) {
            return value;
        }
        Bound.Slot slot = slots.computeIfAbsent(value,
                _ -> analyzer.newSlot(value.declaredType(), String.join(".", parts)));
        values.put(slot, value);
        return slot;
    }

    /** What a slot of the subquery stands for outside; null for any other expression. */
    public @Nullable Bound valueOf(Bound inside) {
        return inside instanceof Bound.Slot slot ? values.get(slot) : null;
    }
}
