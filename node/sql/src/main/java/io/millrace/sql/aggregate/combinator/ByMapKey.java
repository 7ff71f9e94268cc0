package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.ArrayElements;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.string.FixedStringType;
import java.util.Arrays;
import java.util.List;

/** -Map: each key in a group's maps is a group of the inner accumulator. Results and states are sorted by key. */
final class ByMapKey extends Accumulator {
    private final Accumulator inner;
    private final GroupedSet keys;
    private final RowComparator keyOrder;

    ByMapKey(Accumulator inner, DataType keyType) {
        this.inner = inner;
        this.keys = new GroupedSet(
                new ElementCodec(keyType.shape(), ValueLayout.ROW_BINARY, keyType instanceof FixedStringType));
        this.keyOrder = keys.valueOrder();
    }

    @Override
    protected void resize(int capacity) {
        keys.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        ArrayElements elements = new ArrayElements(arguments, groups, rowCount, ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH);
        List<Column> pairs = ((TupleColumn) elements.columns()[0]).elements();
        int[] entries = elements.groups();
        Arrays.setAll(entries, e -> keys.add(entries[e], pairs.getFirst(), e));
        inner.add(new Column[] {pairs.getLast()}, entries, entries.length, keys.entryCount());
    }

    private int reserved(int entry) {
        inner.reserve(entry + 1);
        return entry;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ByMapKey that = (ByMapKey) other;
        for (int entry : that.keys.entries(otherGroup)) {
            inner.merge(reserved(keys.add(group, that.keys, entry)), that.inner, entry);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(keys.size(group));
        for (int entry : keys.entries(group, keyOrder)) {
            keys.writeElement(entry, out);
            inner.write(entry, out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        for (int left = in.varintCount(2); left > 0; left--) {
            inner.read(reserved(keys.add(group, in)), in);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        Column pairs = new TupleColumn(List.of(keys.copyValues(), inner.result(keys.entryCount())), keys.entryCount());
        return GroupedSet.arrays(pairs, groupCount, g -> keys.entries(g, keyOrder));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return keys.sizeBytes() + inner.sizeBytes(keys.entryCount());
    }
}
