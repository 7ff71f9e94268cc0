package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The order of a batch's rows by several keys. */
final class BatchOrder {
    private BatchOrder() {}

    static RowComparator of(Batch batch, List<OrderColumn> keys) {
        RowComparator[] each = keys.stream()
                .flatMap(k -> byElements(Columns.full(batch.column(k.slot().id())), k.slot().type(), k))
                .toArray(RowComparator[]::new);
        if (each.length == 1) {
            return each[0];
        }
        return (a, b) -> {
            for (RowComparator order : each) {
                int c = order.compare(a, b);
                if (c != 0) {
                    return c;
                }
            }
            return 0;
        };
    }

    /** The elements of a tuple are keys of their own, so that NULLS FIRST and LAST hold for each. */
    private static Stream<RowComparator> byElements(Column full, DataType type, OrderColumn key) {
        if (!(type instanceof TupleType tuple)) {
            return Stream.of(one(full, type, key));
        }
        return IntStream.range(0, tuple.elements().size())
                .boxed()
                .flatMap(i -> byElements(((TupleColumn) full).elements().get(i), tuple.elements().get(i), key));
    }

    private static RowComparator one(Column full, DataType type, OrderColumn key) {
        RowComparator values = RowComparator.forSorting(type, full);
        int sign = key.descending() ? -1 : 1;
        boolean special = type.isNullable() || NumberRules.isFloating(TypeTraits.plain(type));
        if (!special) {
            return sign > 0 ? values : (a, b) -> values.compare(b, a);
        }
        int whenNull = key.nullsFirst() ? -1 : 1;
        boolean[] last = new boolean[full.rowCount()];
        Column plain = ColumnShapes.withoutNulls(full instanceof DictionaryColumn d ? d.copyFlat() : full);
        for (int i = 0; i < last.length; i++) {
            last[i] = full.isNull(i) || plain instanceof DoubleColumn d && Double.isNaN(d.valueAt(i))
                    || plain instanceof FloatColumn f && Float.isNaN(f.valueAt(i));
        }
        return (a, b) -> {
            if (last[a] || last[b]) {
                return whenNull * values.compare(a, b); // NaN lies between the values and NULL
            }
            return sign * values.compare(a, b);
        };
    }
}
