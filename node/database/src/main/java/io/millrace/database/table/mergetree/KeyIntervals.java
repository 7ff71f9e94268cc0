package io.millrace.database.table.mergetree;

import io.millrace.sql.table.ScanFilter;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Disjoint intervals of the sorting key, in the order of the table, that have all rows which pass a filter. They may have other rows too.
 * Each interval has one value in each of the first columns of the key, and all have the same range in the column after these. Immutable.
 */
final class KeyIntervals {
    /** Sorting more keys would take much memory, and they are likely to be in all granules. */
    private static final int MAX_COUNT = 1 << 20;

    private final List<TableColumn> columns;
    private final List<Boolean> descending;
    /** For each column that has one value in an interval, a row for each interval. */
    private final List<Column> values;
    private final int count;
    /** One row each, in the order of the table. Both are in the range, and null is no limit. */
    private final @Nullable Column first;
    private final @Nullable Column last;

    private KeyIntervals(List<TableColumn> key, List<Boolean> descending, List<Column> values, KeyTerms terms) {
        int place = values.size();
        boolean mayHaveRange = place < key.size();
        this.first = mayHaveRange ? terms.endOf(key.get(place), !descending.get(place)).orElse(null) : null;
        this.last = mayHaveRange ? terms.endOf(key.get(place), descending.get(place)).orElse(null) : null;
        this.columns = key.subList(0, first == null && last == null ? place : place + 1);
        this.descending = descending;
        this.values = inOrder(key, descending, values);
        this.count = values.isEmpty() ? 1 : this.values.getFirst().rowCount();
    }

    /**
     * Empty if the filter does not restrict the first column.
     *
     * @param key the first elements of the sorting key. They are columns with {@linkplain KeyTerms#isOrdered an order}
     */
    static Optional<KeyIntervals> of(List<TableColumn> key, List<Boolean> descending, ScanFilter filter, ZoneId zone) {
        KeyTerms terms = new KeyTerms(filter, key.stream().map(TableColumn::name).toList(), zone);
        return Optional.of(new KeyIntervals(key, descending, combinations(key, terms), terms))
                .filter(intervals -> !intervals.columns.isEmpty());
    }

    /** All combinations of the values that the leading columns may have, for as many columns as are restricted so. */
    private static List<Column> combinations(List<TableColumn> key, KeyTerms terms) {
        Map<String, Column> combined = new HashMap<>();
        int count = 1;
        int width = 0;
        for (; width < key.size(); width++) {
            String name = key.get(width).name();
            if (!combined.containsKey(name)) {
                KeyTerms.Choices more = terms.choicesOf(name).orElse(null);
                if (more == null || (long) count * more.count() > MAX_COUNT) {
                    break;
                }
                count *= more.count();
                int[] earlier = new int[Allowance.arrayLength(count, 2 * Integer.BYTES)];
                int[] later = new int[count];
                Arrays.setAll(earlier, row -> row / more.count());
                Arrays.setAll(later, row -> row % more.count());
                combined.replaceAll((_, column) -> column.gather(earlier, earlier.length));
                more.columns().forEach((other, column) -> combined.put(other, column.gather(later, later.length)));
            }
        }
        return key.subList(0, width).stream().map(column -> combined.get(column.name())).toList();
    }

    /** Sorted, and without repetitions. */
    private static List<Column> inOrder(List<TableColumn> key, List<Boolean> descending, List<Column> values) {
        int count = values.isEmpty() ? 1 : values.getFirst().rowCount();
        if (count <= 1) {
            return values;
        }
        List<TableColumn> sorted = key.subList(0, values.size());
        List<DataType> types = sorted.stream().map(column -> TypeTraits.plain(column.type())).toList();
        int[] order = Objects.requireNonNullElseGet(
                RowOrder.sort(new SortKey(sorted.stream().map(TableColumn::name).toList(), types, values,
                        descending.subList(0, values.size())), count),
                () -> ColumnShapes.sequence(count));
        RowComparator same = comparator(key, descending, values, values);
        int[] distinct = IntStream.range(0, count)
                .filter(at -> at == 0 || same.compare(order[at - 1], order[at]) != 0)
                .map(at -> order[at])
                .toArray();
        return values.stream().map(column -> column.gather(distinct, distinct.length)).toList();
    }

    /** The leading columns of the key that the intervals restrict. */
    List<TableColumn> columns() {
        return columns;
    }

    int count() {
        return count;
    }

    /** How many columns have one value in each interval. */
    int fixedCount() {
        return values.size();
    }

    /**
     * Compares a row with an interval: negative if the row is before it, 0 if it is inside, and positive if it is after it.
     *
     * @param rows values of the {@link #columns}, and perhaps of later ones
     */
    RowComparator placing(List<Column> rows) {
        RowComparator fixed = comparator(columns, descending, rows, values);
        int place = values.size();
        if (place == columns.size()) {
            return fixed;
        }
        DataType type = columns.get(place).type();
        RowComparator toFirst = first == null ? (_, _) -> 0
                : comparator(type, descending.get(place), rows.get(place), first);
        RowComparator toLast = last == null ? (_, _) -> 0
                : comparator(type, descending.get(place), rows.get(place), last);
        return (row, interval) -> {
            int order = fixed.compare(row, interval);
            return order != 0 ? order : toFirst.compare(row, 0) < 0 ? -1 : Math.max(0, toLast.compare(row, 0));
        };
    }

    /** By as many columns as the right side has. */
    private static RowComparator comparator(List<TableColumn> key, List<Boolean> descending, List<Column> left,
            List<Column> right) {
        RowComparator all = (_, _) -> 0;
        for (int i = 0; i < right.size(); i++) {
            RowComparator earlier = all;
            RowComparator next = comparator(key.get(i).type(), descending.get(i), left.get(i), right.get(i));
            all = i == 0 ? next : (a, b) -> {
                int order = earlier.compare(a, b);
                return order != 0 ? order : next.compare(a, b);
            };
        }
        return all;
    }

    private static RowComparator comparator(DataType type, boolean isDescending, Column left, Column right) {
        RowComparator ascending = RowComparator.of(type, left, right);
        return isDescending ? (a, b) -> Integer.compare(0, ascending.compare(a, b)) : ascending;
    }
}
