package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.ArrayElements;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Folds values by key. Each pair of group and key is a group of the inner accumulators, whose results serve as their states. */
final class MappedArrays extends Accumulator {
    /** One array of values: what it is given as, the function that folds it in a wider type, and what it is shown as. */
    record Values(DataType argument, AggregateFunction fold, DataType result) {}

    private static final int MAX_PENDING = 1024;

    private final List<Values> values;
    private final List<Accumulator> folds;
    private final Shape.OfTuple shape;
    private final boolean dropsZeros;
    private final GroupedSet keys;
    private final RowComparator keyOrder;
    /** Values from states that are not folded yet, and their entries. */
    private final ColumnBuilder pending;
    private final int[] pendingEntries = new int[MAX_PENDING];
    /** The values of each entry; null after a change. */
    private @Nullable TupleColumn folded;

    MappedArrays(DataType keyType, List<Values> values, boolean dropsZeros) {
        this.values = values;
        this.folds = values.stream().map(v -> v.fold().newAccumulator()).toList();
        this.shape = new Shape.OfTuple(values.stream().map(v -> v.fold().type().shape()).toList());
        this.dropsZeros = dropsZeros;
        this.keys = new GroupedSet(ElementCodec.rowBinary(keyType));
        this.keyOrder = keys.valueOrder();
        this.pending = shape.newBuilder(0);
    }

    @Override
    protected void resize(int capacity) {
        keys.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        Column[] arrays = arguments[0] instanceof TupleColumn tuple ? tuple.elements().toArray(Column[]::new)
                : arguments;
        ArrayElements elements = new ArrayElements(arrays, groups, rowCount, ErrorCode.BAD_ARGUMENTS);
        int[] entries = elements.groups();
        Arrays.setAll(entries, e -> keys.add(entries[e], elements.columns()[0], e));
        foldArguments(List.of(elements.columns()).subList(1, arrays.length), entries);
    }

    private void foldArguments(List<Column> columns, int[] entries) {
        for (int v = 0; v < values.size(); v++) {
            fold(v, cast(columns.get(v), values.get(v).argument(), values.get(v).fold().type()), entries);
        }
    }

    private static Column cast(Column column, DataType from, DataType to) {
        return Columns.full(Casts.of(from, to, ZoneOffset.UTC).apply(column));
    }

    private void fold(int index, Column column, int[] entries) {
        folds.get(index).add(new Column[] {column}, entries, column.rowCount(), keys.entryCount());
        folded = null;
    }

    private void foldPending() {
        if (pending.rowCount() > 0) {
            List<Column> columns = ((TupleColumn) pending.build()).elements();
            for (int v = 0; v < values.size(); v++) {
                fold(v, columns.get(v), pendingEntries);
            }
            pending.clear();
        }
    }

    /** Where the next values of an entry are appended. */
    private ColumnBuilder pendingFor(int entry) {
        if (pending.rowCount() == MAX_PENDING) {
            foldPending();
        }
        pendingEntries[pending.rowCount()] = entry;
        return pending;
    }

    private TupleColumn foldAll() {
        foldPending();
        if (folded == null) {
            folded = new TupleColumn(folds.stream().map(f -> f.result(keys.entryCount())).toList(), keys.entryCount());
        }
        return folded;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        MappedArrays that = (MappedArrays) other;
        for (int entry : that.keys.entries(otherGroup)) {
            pendingFor(keys.add(group, that.keys, entry)).appendFrom(that.foldAll(), entry);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(keys.size(group));
        for (int entry : keys.entries(group, keyOrder)) {
            keys.writeElement(entry, out);
            ValueLayout.ROW_BINARY.write(foldAll(), entry, out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        if (in.isOldVersion()) {
            readOldVersion(group, in);
            return;
        }
        for (int left = in.varintCount(2); left > 0; left--) {
            ValueLayout.ROW_BINARY.read(shape, in, pendingFor(keys.add(group, in)));
        }
    }

    /** Version 0 has the values in the types of the arguments. */
    private void readOldVersion(int group, StateInput in) {
        Shape old = new Shape.OfTuple(values.stream().map(v -> v.argument().shape()).toList());
        int[] entries = new int[Allowance.arrayLength(in.varintCount(2), Integer.BYTES)];
        ColumnBuilder read = old.newBuilder(0);
        for (int i = 0; i < entries.length; i++) {
            entries[i] = keys.add(group, in);
            ValueLayout.ROW_BINARY.read(old, in, read);
        }
        foldArguments(((TupleColumn) read.build()).elements(), entries);
    }

    @Override
    protected Column finish(int groupCount) {
        List<Column> columns = new ArrayList<>(List.of(keys.copyValues()));
        boolean[] isShown = new boolean[keys.entryCount()];
        for (int v = 0; v < values.size(); v++) {
            Column column = foldAll().elements().get(v);
            DataType held = values.get(v).fold().type();
            DataType result = values.get(v).result();
            RowComparator withDefault = RowComparator.of(held, column, Columns.defaults(held, 1));
            for (int entry = 0; entry < isShown.length; entry++) {
                isShown[entry] |= !dropsZeros || withDefault.compare(entry, 0) != 0;
            }
            columns.add(cast(ColumnShapes.withoutNulls(column), TypeTraits.plain(held), result));
        }
        ArrayColumn rows = GroupedSet.arrays(new TupleColumn(columns, isShown.length), groupCount,
                g -> Arrays.stream(keys.entries(g, keyOrder)).filter(e -> isShown[e]).toArray());
        return new TupleColumn(((TupleColumn) rows.elements()).elements()
                .stream()
                .map(c -> ColumnShapes.withElements(rows, c))
                .toList(), groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return keys.sizeBytes() + pending.sizeBytes()
                + folds.stream().mapToLong(f -> f.sizeBytes(keys.entryCount())).sum();
    }
}
