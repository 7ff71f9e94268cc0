package io.millrace.sql.aggregate.state;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.hash.CityHash;
import io.millrace.values.hash.IntHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntFunction;

/**
 * A set of values for each group, all in one hash table. An entry is a pair of group and value; entries are numbered in order of
 * appearance, so they can be the groups of another accumulator. Owned by one thread.
 */
public final class GroupedSet {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final ElementCodec codec;
    /** Of values that are integers of up to 8 bytes; else 0. */
    private final int integerBytes;

    private final ByteSink values = new ByteSink(64);
    /** Open addressing: the hash in the high half, entry + 1 in the low half; 0 is free. */
    private long[] table = new long[16];
    private int entryCount;
    // By entry. An entry's value ends where the next one starts.
    private int[] starts = new int[8];
    private int[] groupOf = new int[8];
    /** The entry before it in its group. */
    private int[] previous = new int[8];
    // By group.
    private int[] sizes = new int[0];
    private int[] last = new int[0];

    public GroupedSet(ElementCodec codec) {
        this.codec = codec;
        this.integerBytes = codec.shape() instanceof Shape.OfInteger s ? s.widthBytes() : 0;
    }

    public void resize(int groupCapacity) {
        sizes = Arrays.copyOf(sizes, groupCapacity);
        last = Arrays.copyOf(last, groupCapacity);
    }

    public int entryCount() {
        return entryCount;
    }

    public int groupOf(int entry) {
        return groupOf[entry];
    }

    public int size(int group) {
        return sizes[group];
    }

    /** The entry of a value, which is added if it is new. The other methods named so return the same. */
    public int add(int group, Column column, int row) {
        if (integerBytes > 0) {
            return addShort(group, Cells.integer(column, row, false), integerBytes);
        }
        if (column instanceof StringColumn s && codec.isBare()) {
            return add(group, s.bytes(), s.startAt(row), s.endAt(row));
        }
        ByteSink value = codec.encode(column, row);
        return add(group, value.array(), 0, value.length());
    }

    public int add(int group, GroupedSet other, int entry) {
        return add(group, other.values.array(), other.starts[entry], other.starts[entry + 1]);
    }

    /** Reads one element. */
    public int add(int group, StateInput in) {
        int from = codec.skip(in);
        return add(group, in.bytes(), from, in.position());
    }

    /** Reads and checks one element, without adding it. */
    public void skip(StateInput in) {
        codec.skip(in);
    }

    /** Takes an encoded value. */
    public int add(int group, byte[] bytes, int from, int endExclusive) {
        int length = endExclusive - from;
        if (length > 0 && length <= Long.BYTES) {
            return addShort(group, bitsAt(bytes, from, length), length);
        }
        int hash = hash(group, CityHash.hash(bytes, from, length));
        int mask = table.length - 1;
        int slot = hash & mask;
        for (; table[slot] != 0; slot = (slot + 1) & mask) {
            int entry = (int) table[slot] - 1;
            if ((int) (table[slot] >>> 32) == hash && groupOf[entry] == group
                    && Arrays.equals(values.array(), starts[entry], starts[entry + 1], bytes, from, endExclusive)) {
                return entry;
            }
        }
        values.put(bytes, from, length);
        return newEntry(group, hash, slot);
    }

    /** A value of 1 to 8 bytes is hashed and compared as one long. */
    private int addShort(int group, long bits, int length) {
        int hash = hash(group, bits);
        int mask = table.length - 1;
        int slot = hash & mask;
        for (; table[slot] != 0; slot = (slot + 1) & mask) {
            int entry = (int) table[slot] - 1;
            if ((int) (table[slot] >>> 32) == hash && groupOf[entry] == group
                    && starts[entry + 1] - starts[entry] == length
                    && bitsAt(values.array(), starts[entry], length) == bits) {
                return entry;
            }
        }
        values.putLittleEndian(bits, length);
        return newEntry(group, hash, slot);
    }

    private static long bitsAt(byte[] bytes, int from, int length) {
        long word = from <= bytes.length - Long.BYTES ? (long) LONGS.get(bytes, from)
                : ValueReader.littleEndian(bytes, from, bytes.length, length);
        return word & (-1L >>> (Long.SIZE - Byte.SIZE * length));
    }

    private static int hash(int group, long bits) {
        return (int) IntHash.mix64(bits + group * 0x9E3779B97F4A7C15L);
    }

    /** For the value that was put last. */
    private int newEntry(int group, int hash, int slot) {
        int entry = entryCount++;
        table[slot] = (long) hash << 32 | entryCount;
        if (entryCount == starts.length) {
            grow();
        }

        starts[entryCount] = values.length();
        groupOf[entry] = group;
        previous[entry] = last[group];
        last[group] = entry;
        sizes[group]++;
        return entry;
    }

    private void grow() {
        int length = Allowance.grownLength(starts.length, 0, 3 * Integer.BYTES);
        long[] grown = new long[Allowance.grownLength(table.length, 2L * length, Long.BYTES)];
        starts = Arrays.copyOf(starts, length);
        groupOf = Arrays.copyOf(groupOf, length);
        previous = Arrays.copyOf(previous, length);
        int mask = grown.length - 1;
        for (long cell : table) {
            if (cell != 0) {
                int slot = (int) (cell >>> 32) & mask;
                while (grown[slot] != 0) {
                    slot = (slot + 1) & mask;
                }
                grown[slot] = cell;
            }
        }
        table = grown;
    }

    /** A group's entries in order of appearance. */
    public int[] entries(int group) {
        int[] entries = new int[Allowance.arrayLength(sizes[group], Integer.BYTES)];
        int entry = last[group];
        for (int i = entries.length - 1; i >= 0; i--) {
            entries[i] = entry;
            entry = previous[entry];
        }
        return entries;
    }

    /** A group's entries in an order of entries; equal ones in order of appearance. */
    public int[] entries(int group, RowComparator order) {
        int[] entries = entries(group);
        int[] sorted = RowSort.sort(entries.length, (a, b) -> order.compare(entries[a], entries[b]));
        Arrays.setAll(sorted, i -> entries[sorted[i]]);
        return sorted;
    }

    /** Orders entries by their values. */
    public RowComparator valueOrder() {
        StateInput left = new StateInput();
        StateInput right = new StateInput();
        return (a, b) -> codec.compare(left.over(values.array(), starts[a], starts[a + 1]),
                right.over(values.array(), starts[b], starts[b + 1]));
    }

    public void writeElement(int entry, ByteSink out) {
        codec.write(values.array(), starts[entry], starts[entry + 1] - starts[entry], out);
    }

    /** The size as a varint, then the elements. */
    public void writeSet(int group, ByteSink out) {
        out.putVarint(sizes[group]);
        for (int entry : entries(group)) {
            writeElement(entry, out);
        }
    }

    public void readSet(int group, StateInput in) {
        for (int left = in.varintCount(1); left > 0; left--) {
            add(group, in);
        }
    }

    public void mergeSet(int group, GroupedSet other, int otherGroup) {
        for (int entry : other.entries(otherGroup)) {
            add(group, other, entry);
        }
    }

    /** The value of each entry. */
    public Column copyValues() {
        ColumnBuilder out = codec.shape().newBuilder(entryCount);
        for (int entry = 0; entry < entryCount; entry++) {
            codec.decode(values.array(), starts[entry], starts[entry + 1], out);
        }
        return out.build();
    }

    /** The group of each entry. */
    public int[] copyGroups() {
        return Arrays.copyOf(groupOf, entryCount);
    }

    /** An array for each group, of the rows of {@code elements} that are chosen for it. No row is chosen twice. */
    public static ArrayColumn arrays(Column elements, int groupCount, IntFunction<int[]> rowsOfGroup) {
        int[] offsets = new int[groupCount + 1];
        int[] rows = new int[Allowance.arrayLength(elements.rowCount(), Integer.BYTES)];
        for (int g = 0; g < groupCount; g++) {
            int[] chosen = rowsOfGroup.apply(g);
            System.arraycopy(chosen, 0, rows, offsets[g], chosen.length);
            offsets[g + 1] = offsets[g] + chosen.length;
        }
        return new ArrayColumn(offsets, 0, groupCount, elements.gather(rows, offsets[groupCount]));
    }

    public long sizeBytes() {
        return values.array().length + 8L * table.length + 12L * starts.length + 8L * sizes.length;
    }
}
