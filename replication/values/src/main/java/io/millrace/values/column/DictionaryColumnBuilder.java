package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link DictionaryColumn}: an open-addressing hash from value bytes to code, so that a repeated value costs a hash
 * and a compare, never an allocation. Fixed-width values are hashed by their little-endian bytes.
 */
public final class DictionaryColumnBuilder implements ColumnBuilder {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int NONE = -1;
    /** Smaller dictionaries stay in the caches. */
    private static final int PEND_FROM_SIZE = 512;

    private final boolean nullable;
    private final ColumnBuilder values;
    /** The same, when the values are strings: their bytes are the keys. */
    private final @Nullable StringColumnBuilder strings;
    private final byte[] scratch = new byte[32];
    /**
     * Two words a slot, so that a lookup touches one line here and one of the key's bytes: hash and code + 1 (0 = free), then start
     * and length of the key.
     */
    private long[] table = new long[2 * 256];
    /** Of strings the array of their builder, which only grows when one is added. */
    private byte[] keyBytes = new byte[0];
    private int keyBytesLength;
    private int dictionarySize;
    private int emptyCode = NONE;
    private int[] codes;
    private int rowCount;
    private @Nullable PendingKeys pending;

    DictionaryColumnBuilder(Shape entries, boolean nullable, int expectedRowCount) {
        this.nullable = nullable;
        this.values = entries.newBuilder(16);
        this.strings = values instanceof StringColumnBuilder s ? s : null;
        this.codes = new int[Allowance.arrayLength(Math.max(16, expectedRowCount), 4)];
        reserveNull();
    }

    private void reserveNull() {
        if (nullable) {
            // Entry 0 stands for NULL and must never be found by value.
            values.appendDefault();
            dictionarySize = 1;
        }
    }

    public boolean isNullable() {
        return nullable;
    }

    public void appendNull() {
        if (!nullable) {
            throw new IllegalStateException("NULL into a LowCardinality that is not Nullable");
        }
        appendCode(0);
    }

    /** String values; FixedString values are padded with zeros to their width. */
    public void append(byte[] source, int from, int length) {
        if (values instanceof FixedBytesColumnBuilder fixed && length < fixed.width()) {
            byte[] padded = new byte[fixed.width()];
            System.arraycopy(source, from, padded, 0, length);
            appendCode(code(padded, 0, padded.length));
        } else if (dictionarySize >= PEND_FROM_SIZE && length > 0 && length <= PendingKeys.MAX_LENGTH
                && strings != null) {
            pend(source, from, length);
        } else {
            appendCode(code(source, from, length));
        }
    }

    /** Of a dictionary of strings. */
    void appendEmpty() {
        appendCode(emptyCode != NONE ? emptyCode : code(scratch, 0, 0));
    }

    private void pend(byte[] source, int from, int length) {
        PendingKeys p = pending;
        if (p == null) {
            p = new PendingKeys();
            pending = p;
        }
        if (!p.add(source, from, length, rowCount)) {
            settle();
            p.add(source, from, length, rowCount);
        }
        appendCode(NONE);
    }

    /** Gives the pending rows their codes: what may miss the caches is read in loops without a decision in them. */
    private void settle() {
        PendingKeys p = pending;
        if (p == null) {
            return;
        }
        int count = p.count;
        int start = 0;
        for (int i = 0; i < count; i++) {
            int end = p.ends[i];
            p.hashes[i] = ShortBytes.hash(p.bytes, start, end - start);
            start = end;
        }
        long[] slots = table;
        int mask = slots.length / 2 - 1;
        for (int i = 0; i < count; i++) {
            int slot = 2 * (p.hashes[i] & mask);
            p.heads[i] = slots[slot];
            p.keys[i] = slots[slot + 1];
        }
        byte[] known = keyBytes; // stays right for the keys that were read, whatever is added meanwhile
        for (int i = 0; i < count; i++) {
            p.firsts[i] = known[(int) (p.keys[i] >>> 32)];
        }
        start = 0;
        for (int i = 0; i < count; i++) {
            int length = p.ends[i] - start;
            int hash = p.hashes[i];
            long head = p.heads[i];
            long key = p.keys[i];
            boolean isFound = (int) (head >>> 32) == hash && (int) key == length && p.firsts[i] == p.bytes[start]
                    && ShortBytes.equal(known, (int) (key >>> 32), p.bytes, start, length);
            codes[p.rows[i]] = isFound ? (int) head - 1 : find(p.bytes, start, length, hash);
            start += length;
        }
        p.clear();
    }

    /** Integer-like values of any width, given as the raw bits sign- or zero-extended. */
    public void appendBits(long bits) {
        int width = switch (values) {
            case ByteColumnBuilder b -> 1;
            case ShortColumnBuilder b -> 2;
            case IntColumnBuilder b -> 4;
            case FloatColumnBuilder b -> 4;
            default -> 8;
        };
        LONGS.set(scratch, 0, bits);
        appendCode(code(scratch, 0, width));
    }

    /** A code that {@link #code} gave out. */
    public void appendCode(int code) {
        if (rowCount == codes.length) {
            codes = Arrays.copyOf(codes, Allowance.grownLength(rowCount, 0, 4));
        }
        codes[rowCount++] = code;
    }

    /** As {@link #appendFrom}, and quicker for strings. */
    void appendEntry(DictionaryColumn source, int row) {
        if (source.dictionary() instanceof StringColumn entries && !source.isNull(row)) {
            int entry = source.codeAt(row);
            append(entries.bytes(), entries.startAt(entry), entries.lengthAt(entry));
        } else {
            appendFrom(source, row);
        }
    }

    /** Makes room for so many values at once. Growing costs little while the table is empty. */
    void expectDistinct(int count) {
        while (4L * count > table.length) {
            grow();
        }
    }

    /** Finds or adds a value, given in full width; the code stays valid until {@link #build()}. */
    public int code(byte[] source, int from, int length) {
        if (length == 0) {
            // the most frequent value of most columns
            if (emptyCode == NONE) {
                appendValue(source, from, 0);
                emptyCode = dictionarySize++;
            }
            return emptyCode;
        }
        return find(source, from, length, ShortBytes.hash(source, from, length));
    }

    private int find(byte[] source, int from, int length, int hash) {
        int mask = table.length / 2 - 1;
        int slot = hash & mask;
        while (true) {
            long head = table[2 * slot];
            if (head == 0) {
                break;
            }
            if ((int) (head >>> 32) == hash) {
                long key = table[2 * slot + 1];
                if ((int) key == length && ShortBytes.equal(keyBytes, (int) (key >>> 32), source, from, length)) {
                    return (int) head - 1;
                }
            }
            slot = (slot + 1) & mask;
        }
        return add(source, from, length, hash, slot);
    }

    private int add(byte[] source, int from, int length, int hash, int slot) {
        int code = dictionarySize++;
        int start;
        StringColumnBuilder bytes = strings;
        if (bytes != null) {
            start = bytes.length();
            bytes.append(source, from, length);
            keyBytes = bytes.bytes();
        } else {
            appendValue(source, from, length);
            start = addKey(source, from, length);
        }
        table[2 * slot] = (long) hash << 32 | (code + 1);
        table[2 * slot + 1] = (long) start << 32 | length;
        if (dictionarySize * 4 > table.length) {
            grow();
        }
        return code;
    }

    private void appendValue(byte[] source, int from, int length) {
        switch (values) {
            case StringColumnBuilder b -> b.append(source, from, length);
            case FixedBytesColumnBuilder b -> b.append(source, from, length);
            case ByteColumnBuilder b -> b.append(source[from]);
            case ShortColumnBuilder b -> b.append((short) bits(source, from, length));
            case IntColumnBuilder b -> b.append((int) bits(source, from, length));
            case LongColumnBuilder b -> b.append(bits(source, from, length));
            case FloatColumnBuilder b -> b.append(Float.intBitsToFloat((int) bits(source, from, length)));
            case DoubleColumnBuilder b -> b.append(Double.longBitsToDouble(bits(source, from, length)));
            case DictionaryColumnBuilder b -> throw new IllegalStateException("nested dictionary");
            case NullableColumnBuilder b -> throw new IllegalStateException("nullable dictionary");
            case ArrayColumnBuilder b -> throw new IllegalStateException("array in dictionary");
            case TupleColumnBuilder b -> throw new IllegalStateException("tuple in dictionary");
        }
    }

    private static long bits(byte[] source, int from, int length) {
        long bits = 0;
        for (int i = length - 1; i >= 0; i--) {
            bits = bits << 8 | source[from + i] & 0xFF;
        }
        return bits;
    }

    /** Returns where the key starts. */
    private int addKey(byte[] source, int from, int length) {
        int start = keyBytesLength;
        if (length > keyBytes.length - start) {
            keyBytes = Arrays.copyOf(keyBytes, Allowance.grownLength(keyBytes.length, (long) start + length, 1));
        }
        System.arraycopy(source, from, keyBytes, start, length);
        keyBytesLength = start + length;
        return start;
    }

    private void grow() {
        long[] bigger = new long[Allowance.grownLength(table.length, 0, 8)];
        int mask = bigger.length / 2 - 1;
        for (int i = 0; i < table.length; i += 2) {
            if (table[i] != 0) {
                int slot = (int) (table[i] >>> 32) & mask;
                while (bigger[2 * slot] != 0) {
                    slot = (slot + 1) & mask;
                }
                bigger[2 * slot] = table[i];
                bigger[2 * slot + 1] = table[i + 1];
            }
        }
        table = bigger;
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public void appendDefault() {
        if (nullable) {
            appendCode(0);
        } else {
            int width = values instanceof FixedBytesColumnBuilder f ? f.width() : 0;
            if (values instanceof StringColumnBuilder) {
                append(scratch, 0, 0);
            } else if (width > 0) {
                append(new byte[width], 0, width);
            } else {
                appendBits(0);
            }
        }
    }

    /** Also takes the rows of a plain or nullable column of the entries' shape. */
    @Override
    public void appendFrom(Column source, int row) {
        if (source.isNull(row)) {
            appendNull();
            return;
        }
        switch (source) {
            case DictionaryColumn d -> appendFrom(d.dictionary(), d.codeAt(row));
            case StringColumn s -> append(s.bytes(), s.startAt(row), s.lengthAt(row));
            case FixedBytesColumn f -> append(f.bytes(), f.startAt(row), f.width());
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _ -> appendBits(Cells.integer(source, row, true));
            case FloatColumn f -> appendBits(Float.floatToRawIntBits(f.valueAt(row)));
            case DoubleColumn f -> appendBits(Double.doubleToRawLongBits(f.valueAt(row)));
            case NullableColumn n -> appendFrom(n.values(), row);
            case ConstColumn c -> appendFrom(c.single(), 0);
            case ArrayColumn _,TupleColumn _ ->
                throw new IllegalStateException(source.getClass().getSimpleName() + " in a dictionary");
        }
    }

    /** Rows are forgotten; dictionary entries stay, which {@link DictionaryColumn} allows. */
    @Override
    public void truncate(int rowCount) {
        settle();
        this.rowCount = Math.min(this.rowCount, rowCount);
    }

    @Override
    public void clear() {
        rowCount = 0;
        if (pending != null) {
            pending.clear();
        }
        values.clear();
        Arrays.fill(table, 0);
        keyBytesLength = 0;
        dictionarySize = 0;
        emptyCode = NONE;
        reserveNull();
    }

    @Override
    public long sizeBytes() {
        return 4L * rowCount + values.sizeBytes();
    }

    @Override
    public DictionaryColumn build() {
        settle();
        return new DictionaryColumn(values.build(), nullable, codes, 0, rowCount);
    }
}
