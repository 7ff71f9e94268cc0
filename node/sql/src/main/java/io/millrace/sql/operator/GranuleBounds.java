package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Where the rows of each granule begin in an order, as far as the least and greatest values of its columns tell.
 *
 * @param order the leading keys that have such values; perhaps none
 * @param first a row for each granule; none of its rows comes before it
 */
record GranuleBounds(BatchOrder order, Batch first) {
    static GranuleBounds of(GranuleSteps steps, List<OrderColumn> keys) {
        List<OrderColumn> bounded = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (OrderColumn key : keys) {
            Optional<Column> values = valuesOf(steps, key, key.descending());
            if (values.isEmpty() || bounded.stream().anyMatch(earlier -> earlier.slot().equals(key.slot()))) {
                break;
            }
            bounded.add(key);
            columns.add(values.get());
        }
        List<Bound.Slot> slots = bounded.stream().map(OrderColumn::slot).toList();
        return new GranuleBounds(new BatchOrder(bounded),
                new Batch(new Layout(slots), columns, steps.granules().count()));
    }

    /** @param keys those that the bounds were asked for */
    boolean hasAll(List<OrderColumn> keys) {
        return order.keys().size() == keys.size();
    }

    /** A row for each granule; only rows with NULL or NaN may come after it. */
    Batch last(GranuleSteps steps) {
        return new Batch(first.layout(),
                order.keys().stream().map(key -> valuesOf(steps, key, !key.descending()).orElseThrow()).toList(),
                first.rowCount());
    }

    /** The values say nothing of NULL and NaN, so these must come last. A dictionary's greatest value may be NaN. */
    private static Optional<Column> valuesOf(GranuleSteps steps, OrderColumn key, boolean isGreatest) {
        DataType type = key.slot().type();
        boolean isBounded = switch (TypeTraits.plain(type).shape()) {
            case Shape.OfFloat _ -> !key.nullsFirst() && !(type.shape() instanceof Shape.OfDictionary);
            case Shape.OfArray _,Shape.OfTuple _ -> false;
            default -> !key.nullsFirst() || !type.isNullable();
        };
        OptionalInt column = steps.columnOf(key.slot());
        return isBounded && column.isPresent() ? steps.granules().bounds(column.getAsInt(), isGreatest)
                : Optional.empty();
    }
}
