package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.values.column.Column;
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
        return between(batch, batch, keys);
    }

    /** Compares a row of one batch with a row of another. */
    static RowComparator between(Batch left, Batch right, List<OrderColumn> keys) {
        RowComparator[] each = keys.stream()
                .flatMap(k -> byElements(left.column(k.slot().id()), right.column(k.slot().id()), k.slot().type(), k))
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
    private static Stream<RowComparator> byElements(Column left, Column right, DataType type, OrderColumn key) {
        if (!(type instanceof TupleType tuple)) {
            return Stream.of(one(left, right, type, key));
        }
        List<Column> ofLeft = ((TupleColumn) Columns.full(left)).elements();
        List<Column> ofRight = ((TupleColumn) Columns.full(right)).elements();
        return IntStream.range(0, tuple.elements().size())
                .boxed()
                .flatMap(i -> byElements(ofLeft.get(i), ofRight.get(i), tuple.elements().get(i), key));
    }

    private static RowComparator one(Column left, Column right, DataType type, OrderColumn key) {
        boolean isSame = left.equals(right);
        RowComparator values = isSame ? RowComparator.forSorting(type, left) : RowComparator.of(type, left, right);
        int sign = key.descending() ? -1 : 1;
        int whenNull = key.nullsFirst() ? -1 : 1;
        if (sign == whenNull || !(type.isNullable() || NumberRules.isFloating(TypeTraits.plain(type)))) {
            return sign > 0 ? values : (a, b) -> -values.compare(a, b);
        }
        boolean[] ofLeft = nullsAndNaNs(left);
        boolean[] ofRight = isSame ? ofLeft : nullsAndNaNs(right);
        // NaN lies between the values and NULL.
        return (a, b) -> (ofLeft[a] || ofRight[b] ? whenNull : sign) * values.compare(a, b);
    }

    private static boolean[] nullsAndNaNs(Column column) {
        Column flat = ColumnShapes.flat(column);
        Column plain = ColumnShapes.withoutNulls(flat);
        boolean[] found = new boolean[flat.rowCount()];
        for (int i = 0; i < found.length; i++) {
            found[i] = flat.isNull(i) || (plain instanceof DoubleColumn d && Double.isNaN(d.valueAt(i)))
                    || (plain instanceof FloatColumn f && Float.isNaN(f.valueAt(i)));
        }
        return found;
    }
}
