package io.millrace.lake.delete;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.lake.schema.LakeValues;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.hash.Xxh3;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import java.util.Arrays;
import java.util.List;
import org.apache.iceberg.types.Types;

/** The keys whose stored rows a commit deletes, in a hash set. Owned by one thread. Add all keys before the first question. */
public final class ChangedKeys {
    /** The memory of one key beside its bytes: its end, its rank, and two slots of the table. */
    private static final int KEY_BYTES = 20;
    private static final int FIRST_CAPACITY = 1 << 10;

    /** A column of the key, and how our values become Parquet's. */
    private record Part(KeyColumn column, ScalarBytes bytes, boolean isInteger) {}

    private final List<Part> parts;
    private final ByteSink keys = new ByteSink(FIRST_CAPACITY);
    private final ByteSink key = new ByteSink(64);
    private final ByteSink value = new ByteSink(64);
    /** Key {@code i} lies between the offsets {@code i} and {@code i + 1}. */
    private int[] offsets = new int[FIRST_CAPACITY + 1];
    /** Of the first column of each key. */
    private long[] ranks = new long[FIRST_CAPACITY];
    /** The number of a key plus one, or 0. */
    private int[] slots = new int[2 * FIRST_CAPACITY];
    private int count;
    private boolean hasNull;
    private boolean isSorted;

    /** @param fields those of the key in the table, at least one */
    public ChangedKeys(List<Types.NestedField> fields, MatchedColumns columns) {
        this.parts = fields.stream()
                .map(field -> new Part(KeyColumn.of(field), columns.sourceOf(field.fieldId()).orElseThrow().bytes(),
                        KeyColumn.isStoredAsInteger(field.type())))
                .toList();
    }

    public List<KeyColumn> columns() {
        return parts.stream().map(Part::column).toList();
    }

    public int count() {
        return count;
    }

    public long sizeBytes() {
        return keys.length() + (long) KEY_BYTES * count;
    }

    /** @param block has the columns of the key, in its order */
    public void add(Block block) {
        for (int row = 0; row < block.rowCount(); row++) {
            key.clear();
            long rank = put(parts.getFirst(), block.columns().getFirst(), row);
            hasNull |= block.columns().getFirst().isNull(row);
            for (int i = 1; i < parts.size(); i++) {
                put(parts.get(i), block.columns().get(i), row);
            }
            if (count == ranks.length) {
                grow();
            }
            int slot = slotOf(key.array(), 0, key.length());
            if (slots[slot] == 0) {
                keys.put(key.array(), 0, key.length());
                ranks[count++] = rank;
                offsets[count] = keys.length();
                slots[slot] = count;
            }
        }
    }

    /** Appends a value to the key, and returns its rank. */
    private long put(Part part, Column column, int row) {
        if (column.isNull(row)) {
            KeyColumn.putNull(key);
            return 0;
        }
        value.clear();
        part.bytes().put(Cells.plain(column), Cells.plainRow(column, row), value);
        if (part.isInteger()) {
            long number = LakeValues.integerOf(value.array(), value.length());
            part.column().put(number, key);
            return number;
        }
        part.column().put(value.array(), 0, value.length(), key);
        return part.column().rank(value.array(), 0, value.length());
    }

    private void grow() {
        ranks = Arrays.copyOf(ranks, 2 * count);
        offsets = Arrays.copyOf(offsets, 2 * count + 1);
        slots = new int[4 * count];
        for (int i = 0; i < count; i++) {
            slots[slotOf(keys.array(), offsets[i], offsets[i + 1])] = i + 1;
        }
    }

    /** Returns the slot that has this key, or the free one that it would get. */
    private int slotOf(byte[] bytes, int from, int end) {
        int mask = slots.length - 1;
        int slot = (int) Xxh3.hash(bytes, from, end - from) & mask;
        while (slots[slot] != 0
                && !Arrays.equals(keys.array(), offsets[slots[slot] - 1], offsets[slots[slot]], bytes, from, end)) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    /** @param stored a key as its {@link KeyColumn}s have put it */
    boolean contains(ByteSink stored) {
        return slots[slotOf(stored.array(), 0, stored.length())] != 0;
    }

    /** Returns false only if no key can be among rows whose first column has these least and greatest ranks. Bounds say nothing about NULL. */
    boolean mayBeBetween(long least, long greatest) {
        sortRanks();
        int found = Arrays.binarySearch(ranks, 0, count, least);
        return hasNull || parts.getFirst().column().form() == KeyColumn.Form.UNORDERED || found >= 0
                || (-found - 1 < count && ranks[-found - 1] <= greatest);
    }

    private void sortRanks() {
        if (!isSorted) {
            Arrays.sort(ranks, 0, count);
            isSorted = true;
        }
    }

    RankFilter newFilter() {
        sortRanks();
        return new RankFilter();
    }

    /**
     * Rules most rows of a sorted file out without a look into the hash set, by walking through the sorted ranks beside them. It rules out no row that
     * comes out of order. Each one serves one row group.
     */
    final class RankFilter {
        /** The index of a rank that is the least of those not below {@code highest}; -1 before the first row. */
        private int next = -1;
        private long highest = Long.MIN_VALUE;

        /** Returns false only if no key has this rank in its first column. */
        boolean mayHave(long rank) {
            if (rank < highest) {
                return true;
            }
            highest = rank;
            if (next < 0) {
                int found = Arrays.binarySearch(ranks, 0, count, rank);
                next = found < 0 ? -found - 1 : found;
            }
            while (next < count && ranks[next] < rank) {
                next++;
            }
            return next < count && ranks[next] == rank;
        }
    }
}
