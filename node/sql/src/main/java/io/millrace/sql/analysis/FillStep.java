package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.fill.FillAxis;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Plans WITH FILL and INTERPOLATE of one SELECT. */
final class FillStep {
    private final ExpressionBinder binder;
    private final SelectScope scope;

    FillStep(ExpressionBinder binder) {
        this.binder = binder;
        this.scope = binder.scope();
    }

    /** @param sortKeys one for each of {@code orderBy} */
    FillNode plan(PlannedQuery sorted, List<Query.OrderBy> orderBy, List<OrderColumn> sortKeys,
            @Nullable List<Query.Interpolation> interpolate) {
        boolean usesPrefix = scope.analyzer().setting(QuerySettings.USE_WITH_FILL_BY_SORTING_PREFIX);
        List<Bound.Slot> prefix = new ArrayList<>();
        List<Bound.Slot> keys = new ArrayList<>();
        List<FillAxis> axes = new ArrayList<>();
        for (int i = 0; i < orderBy.size(); i++) {
            Query.Fill fill = orderBy.get(i).fill();
            Bound.Slot slot = sortKeys.get(i).slot();
            if (fill != null) {
                require(!keys.contains(slot) && !prefix.contains(slot),
                        "ORDER BY has the key " + slot.name() + " twice");
                keys.add(slot);
                axes.add(new FillAxes(binder, sortKeys.get(i)).bind(fill));
            } else if (keys.isEmpty() && usesPrefix) {
                prefix.add(slot);
            }
        }
        return new FillNode(sorted.node(), prefix, keys, axes, interpolate == null ? Map.of()
                : interpolations(interpolate, sorted, sortKeys.stream().map(OrderColumn::slot).toList()));
    }

    private Map<Bound.Slot, Bound> interpolations(List<Query.Interpolation> written, PlannedQuery sorted,
            List<Bound.Slot> sortKeys) {
        Map<Bound.Slot, Bound> values = new HashMap<>();
        if (written.isEmpty()) {
            sorted.outputs().stream().filter(slot -> !sortKeys.contains(slot)).forEach(slot -> values.put(slot, slot));
        }
        Map<String, Bound.Slot> byName = new HashMap<>();
        for (int i = 0; i < sorted.names().size(); i++) {
            byName.putIfAbsent(sorted.names().get(i), sorted.outputs().get(i));
        }
        for (Query.Interpolation each : written) {
            Bound.Slot target = byName.get(each.column());
            if (target == null) {
                throw notSelected(each.column());
            }
            require(!sortKeys.contains(target),
                    "INTERPOLATE cannot set " + each.column() + ", which is a key of ORDER BY");
            Bound value = scope.inLambda(byName, each.value(), binder::bind);
            Parts.each(value, part -> {
                if (part instanceof Bound.Slot slot && !sorted.outputs().contains(slot)) {
                    throw notSelected(slot.name());
                }
            });
            require(values.put(target, scope.analyzer().cast(value, target.type())) == null,
                    "INTERPOLATE sets " + each.column() + " twice");
        }
        return values;
    }

    private UserException notSelected(String name) {
        return scope.error(ErrorCode.UNKNOWN_IDENTIFIER,
                "INTERPOLATE uses " + name + ", which is not a column of the result");
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw scope.error(ErrorCode.INVALID_WITH_FILL_EXPRESSION, message);
        }
    }
}
