package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.fill.FillAxis;
import java.util.List;
import java.util.Map;

/**
 * Adds the rows that are missing between sorted rows.
 *
 * @param prefix each combination of these has its own series
 * @param axes one for each of {@code keys}
 * @param interpolations the values of an added row, from the row before it; other columns take their defaults
 */
public record FillNode(PlanNode input, List<Bound.Slot> prefix, List<Bound.Slot> keys, List<FillAxis> axes,
        Map<Bound.Slot, Bound> interpolations) implements UnaryNode {
    public FillNode {
        prefix = List.copyOf(prefix);
        keys = List.copyOf(keys);
        axes = List.copyOf(axes);
        interpolations = Map.copyOf(interpolations);
    }

    @Override
    public List<Bound> expressions() {
        return List.copyOf(interpolations.values());
    }
}
