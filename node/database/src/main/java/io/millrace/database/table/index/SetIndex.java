package io.millrace.database.table.index;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.DataType;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * {@code set(maxRows)}: the distinct values. Any condition on them is computed as the query would.
 *
 * @param maxRows 0 for no limit
 */
record SetIndex(List<DataType> types, long maxRows) implements IndexType<List<Column>> {

    private static final long MAX_BYTES = 8 << 20;

    @Override
    public Collector newCollector() {
        KeyIndex seen = new KeyIndex(types);
        List<ColumnBuilder> distinct = types.stream().map(type -> type.newBuilder(16)).toList();
        return new Collector() {
            @Override
            public boolean add(List<Column> values) {
                int known = seen.size();
                int rowCount = values.getFirst().rowCount();
                int[] numbers = seen.add(values.toArray(Column[]::new), rowCount);
                if ((maxRows > 0 && seen.size() > maxRows) || seen.sizeBytes() > MAX_BYTES
                        || values.stream().anyMatch(SetIndex::hasLookAlike)) {
                    return false;
                }
                BitSet copied = new BitSet();
                for (int row = 0; row < rowCount; row++) {
                    if (numbers[row] >= known && !copied.get(numbers[row] - known)) {
                        copied.set(numbers[row] - known);
                        for (int i = 0; i < values.size(); i++) {
                            distinct.get(i).appendFrom(values.get(i), row);
                        }
                    }
                }
                return true;
            }

            @Override
            public void write(ByteWriter out) {
                SummaryColumns.write(distinct.stream().<Column> map(ColumnBuilder::build).toList(), out);
            }
        };
    }

    /** As keys, -0.0 equals 0.0 and all NaNs are equal, but functions can tell them apart. */
    private static boolean hasLookAlike(Column column) {
        return switch (column) {
            case FloatColumn c -> IntStream.range(0, c.rowCount()).anyMatch(row -> isLookAlike(c.valueAt(row)));
            case DoubleColumn c -> IntStream.range(0, c.rowCount()).anyMatch(row -> isLookAlike(c.valueAt(row)));
            case NullableColumn _,DictionaryColumn _,ArrayColumn _ -> hasLookAlike(SummaryColumns.elements(column));
            case TupleColumn c -> c.elements().stream().anyMatch(SetIndex::hasLookAlike);
            case ConstColumn c -> hasLookAlike(c.single());
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _,FixedBytesColumn _,StringColumn _ -> false;
        };
    }

    private static boolean isLookAlike(double value) {
        return Double.doubleToRawLongBits(value) != Double.doubleToLongBits(value + 0.0);
    }

    @Override
    public List<Column> read(ByteReader in) {
        return SummaryColumns.read(types, in);
    }

    @Override
    public Optional<Predicate<List<Column>>> probe(Goal goal, IndexedExpressions indexed) {
        return indexed.onStoredValues(goal);
    }
}
