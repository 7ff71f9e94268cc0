package io.millrace.database.table.mergetree.variant;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.time.DateTime64Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sums the arrays of a Nested column as a map: entries with equal keys are added, entries of zeros are dropped, and the rest is sorted.
 * The types here are those of the elements.
 */
record MapFold(List<Field> keys, List<SumFold> values) implements ColumnFold {
    /** Empty if the arrays are no map. The keys are the first array and those whose names end with ID, Key or Type. */
    static Optional<ColumnFold> of(List<CatalogColumn> arrays) {
        List<Field> keys = new ArrayList<>();
        List<SumFold> values = new ArrayList<>();
        for (CatalogColumn array : arrays) {
            DataType element = ((ArrayType) array.type()).element();
            if (keys.isEmpty() || Stream.of("ID", "Key", "Type").anyMatch(array.name()::endsWith)) {
                keys.add(new Field(array.name(), element));
            } else {
                values.add(new SumFold(array.name(), element));
            }
        }
        boolean isMap = !values.isEmpty() && keys.stream().allMatch(key -> canBeKey(key.type()))
                && values.stream().allMatch(value -> SumFold.isSummable(value.type()));
        return isMap ? Optional.of(new MapFold(List.copyOf(keys), List.copyOf(values))) : Optional.empty();
    }

    private static boolean canBeKey(DataType type) {
        DataType plain = TypeTraits.withoutLowCardinality(type);
        return plain.innerTypes().isEmpty() && !(plain.shape() instanceof Shape.OfFloat || plain instanceof DecimalType
                || plain instanceof DateTime64Type || plain instanceof StateType);
    }

    @Override
    public List<String> names() {
        return Stream.concat(keys.stream().map(Field::name), values.stream().map(SumFold::name)).toList();
    }

    @Override
    public List<Column> fold(List<Column> columns, int[] runOfRow, int runCount) {
        ArrayColumn first = ColumnShapes.compact(columns.getFirst());
        int entryCount = first.endAt(first.rowCount() - 1);
        Allowance.ask(48L * entryCount); // for sorting
        SortKey unsorted = entryKeys(columns, first, runOfRow, entryCount);
        int[] order = Objects.requireNonNullElseGet(RowOrder.sort(unsorted, entryCount),
                () -> ColumnShapes.sequence(entryCount));
        SortKey sorted = unsorted.gather(order, entryCount);
        KeyRuns same = new KeyRuns(sorted, entryCount);
        int[] sumOfEntry = same.runOfEachRow();

        List<Column> summed = new ArrayList<>(sorted.gather(same.firstRows(), same.count()).columns());
        IntColumn runOfSum = (IntColumn) summed.removeFirst();
        byte[] isKept = new byte[same.count()];
        for (int i = 0; i < values.size(); i++) {
            SumFold value = values.get(i);
            Column entries = elements(columns.get(keys.size() + i), value.type(), first).gather(order, entryCount);
            summed.add(value.sum(entries, sumOfEntry, same.count()));
            value.markNonZero(summed.getLast(), isKept);
        }

        int[] count = new int[1];
        int[] kept = ColumnShapes.selected(isKept, isKept.length, count);
        int[] offsets = new int[runCount + 1];
        for (int i = 0; i < count[0]; i++) {
            offsets[runOfSum.valueAt(kept[i]) + 1]++;
        }
        for (int run = 0; run < runCount; run++) {
            offsets[run + 1] += offsets[run];
        }
        return summed.stream()
                .<Column> map(all -> new ArrayColumn(offsets, 0, runCount, all.gather(kept, count[0])))
                .toList();
    }

    /** For each entry its run, then its keys. */
    private SortKey entryKeys(List<Column> columns, ArrayColumn first, int[] runOfRow, int entryCount) {
        int[] runs = new int[entryCount];
        for (int row = 0; row < first.rowCount(); row++) {
            Arrays.fill(runs, first.startAt(row), first.endAt(row), runOfRow[row]);
        }
        List<String> names = new ArrayList<>(List.of("run"));
        List<DataType> types = new ArrayList<>(List.of(NumberType.INT32));
        List<Column> parts = new ArrayList<>(List.of(new IntColumn(runs, 0, entryCount)));
        for (int i = 0; i < keys.size(); i++) {
            names.add(keys.get(i).name());
            types.add(keys.get(i).type());
            parts.add(elements(columns.get(i), keys.get(i).type(), first));
        }
        return new SortKey(names, types, parts);
    }

    /** One element for each of {@code first}. The DEFAULT of an added array may have another length; it is cut, or filled with zeros. */
    private static Column elements(Column column, DataType type, ArrayColumn first) {
        ArrayColumn array = (ArrayColumn) column;
        if (IntStream.range(0, array.rowCount()).allMatch(row -> array.lengthAt(row) == first.lengthAt(row))) {
            return array.elements().slice(array.startAt(0), array.endAt(array.rowCount() - 1));
        }
        ColumnBuilder fitted = type.newBuilder(first.elements().rowCount());
        for (int row = 0; row < array.rowCount(); row++) {
            for (int i = 0; i < first.lengthAt(row); i++) {
                if (i < array.lengthAt(row)) {
                    fitted.appendFrom(array.elements(), array.startAt(row) + i);
                } else {
                    fitted.appendDefault();
                }
            }
        }
        return fitted.build();
    }
}
