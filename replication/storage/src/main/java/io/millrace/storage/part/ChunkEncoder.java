package io.millrace.storage.part;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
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
import java.util.Arrays;

/** A column, or the rows of one granule of it, to bytes. The layout is in the package's documentation. Owned by one thread. */
public final class ChunkEncoder {
    static final int PLAIN = 0;
    static final int DICTIONARY = 1;
    /** From this many rows on, a dictionary of one string is smaller. */
    static final int MIN_CONSTANT_ROWS = 3;

    private final IntCodec ints = new IntCodec();
    private final StringDictionary strings = new StringDictionary();
    private long[] longs = new long[0];
    private int[] remap = new int[0];
    private int[] used = new int[0];

    /** Its transform is tried on all numbers that follow. */
    void use(ColumnCodec codec) {
        ints.use(codec);
    }

    /** Appends the encoded rows to {@code out}. */
    public void encode(Column column, ByteWriter out) {
        int count = column.rowCount();
        switch (column) {
            case ByteColumn c -> {
                long[] to = longs(count);
                byte[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < count; i++) {
                    to[i] = values[offset + i];
                }
                ints.encode(to, count, 1, out);
            }
            case ShortColumn c -> {
                long[] to = longs(count);
                short[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < count; i++) {
                    to[i] = values[offset + i];
                }
                ints.encode(to, count, 2, out);
            }
            case IntColumn c -> ints(c.values(), c.offset(), count, out);
            case LongColumn c -> {
                long[] to = longs(count);
                System.arraycopy(c.values(), c.offset(), to, 0, count);
                ints.encode(to, count, 8, out);
            }
            case FloatColumn c -> {
                long[] to = longs(count);
                float[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < count; i++) {
                    to[i] = Float.floatToRawIntBits(values[offset + i]);
                }
                ints.encode(to, count, 4, out);
            }
            case DoubleColumn c -> {
                long[] to = longs(count);
                double[] values = c.values();
                int offset = c.offset();
                for (int i = 0; i < count; i++) {
                    to[i] = Double.doubleToRawLongBits(values[offset + i]);
                }
                ints.encode(to, count, 8, out);
            }
            case FixedBytesColumn c -> fixedBytes(c, out);
            case StringColumn c -> {
                if (!tryDictionary(c, out)) {
                    plainStrings(c, out);
                }
            }
            case DictionaryColumn c -> dictionary(c, out);
            case NullableColumn c -> {
                encode(new ByteColumn(c.nulls(), c.offset(), count), out);
                encode(c.values(), out);
            }
            case ArrayColumn c -> {
                lengths(c.offsets(), c.offset(), count, out);
                encode(c.elements().slice(c.offsets()[c.offset()], c.offsets()[c.offset() + count]), out);
            }
            case TupleColumn c -> c.elements().forEach(element -> encode(element, out));
            case ConstColumn c -> constant(c, out);
        }
    }

    /** Writes the same bytes as encoding the rows one by one. */
    private void constant(ConstColumn column, ByteWriter out) {
        Column one = column.single();
        if (column.rowCount() < MIN_CONSTANT_ROWS) {
            encode(column.copyFull(), out);
            return;
        }
        switch (one) {
            case ByteColumn c -> IntCodec.constant(c.valueAt(0), 1, out);
            case ShortColumn c -> IntCodec.constant(c.valueAt(0), 2, out);
            case IntColumn c -> IntCodec.constant(c.valueAt(0), 4, out);
            case LongColumn c -> IntCodec.constant(c.valueAt(0), 8, out);
            case FixedBytesColumn c -> {
                out.u8(DICTIONARY);
                out.raw(c.bytes(), c.startAt(0), c.width());
            }
            case StringColumn c -> {
                out.u8(DICTIONARY);
                out.i32(1);
                IntCodec.constant(c.lengthAt(0), 4, out);
                out.raw(c.bytes(), c.startAt(0), c.lengthAt(0));
                IntCodec.constant(0, 4, out);
            }
            case DictionaryColumn c -> {
                if (used.length < 2) {
                    used = new int[2];
                }
                int distinct = 0;
                if (c.isNullable()) {
                    used[distinct++] = 0;
                }
                if (distinct == 0 || c.codeAt(0) != 0) {
                    used[distinct++] = c.codeAt(0);
                }
                out.u8(DICTIONARY);
                out.i32(distinct);
                IntCodec.constant(distinct - 1L, 4, out);
                entries(c.dictionary(), distinct, out);
            }
            case ArrayColumn c when c.lengthAt(0) == 0 -> {
                IntCodec.constant(0, 4, out);
                encode(c.elements().slice(c.startAt(0), c.endAt(0)), out);
            }
            default -> encode(column.copyFull(), out);
        }
    }

    private long[] longs(int count) {
        if (longs.length < count) {
            longs = new long[Math.max(count, longs.length * 2)];
        }
        return longs;
    }

    private void ints(int[] values, int offset, int count, ByteWriter out) {
        long[] to = longs(count);
        for (int i = 0; i < count; i++) {
            to[i] = values[offset + i];
        }
        ints.encode(to, count, 4, out);
    }

    void lengths(int[] offsets, int offset, int count, ByteWriter out) {
        long[] to = longs(count);
        for (int i = 0; i < count; i++) {
            to[i] = (long) offsets[offset + i + 1] - offsets[offset + i];
        }
        ints.encode(to, count, 4, out);
    }

    private static void fixedBytes(FixedBytesColumn column, ByteWriter out) {
        int count = column.rowCount();
        int width = column.width();
        byte[] bytes = column.bytes();
        int start = column.startAt(0);
        int size = count * width;
        // All rows are equal exactly when the bytes equal themselves shifted by one row.
        if (count > 1 && Arrays.equals(bytes, start, start + size - width, bytes, start + width, start + size)) {
            out.u8(DICTIONARY);
            out.raw(bytes, start, width);
        } else {
            out.u8(PLAIN);
            out.raw(bytes, start, size);
        }
    }

    /** Writes the strings with a dictionary, or nothing if that would not pay. Returns whether it wrote. */
    boolean tryDictionary(StringColumn column, ByteWriter out) {
        int count = column.rowCount();
        int distinct = strings.build(column);
        if (distinct == 0) {
            return false;
        }
        out.u8(DICTIONARY);
        out.i32(distinct);
        int[] rows = strings.firstRows();
        long[] to = longs(Math.max(count, distinct));
        int size = lengths(column, rows, distinct, to);
        ints.encode(to, distinct, 4, out);
        strings(column, rows, distinct, size, out);
        ints(strings.codes(), 0, count, out);
        return true;
    }

    private void plainStrings(StringColumn column, ByteWriter out) {
        int count = column.rowCount();
        out.u8(PLAIN);
        lengths(column.offsets(), column.offset(), count, out);
        int start = column.offsets()[column.offset()];
        out.raw(column.bytes(), start, column.offsets()[column.offset() + count] - start);
    }

    /** Only the entries that the rows use, in the order of their first use; NULL keeps the first place. */
    private void dictionary(DictionaryColumn column, ByteWriter out) {
        int count = column.rowCount();
        int entries = column.dictionary().rowCount();
        if (remap.length < entries) {
            remap = new int[Math.max(entries, remap.length * 2)];
        }
        if (used.length < count + 2) {
            used = new int[count + 2];
        }
        long[] to = longs(count);
        int distinct = 0;
        if (column.isNullable()) {
            used[distinct++] = 0;
            remap[0] = distinct;
        }
        distinct = renumber(column.codes(), column.offset(), count, distinct, to);
        for (int i = 0; i < distinct; i++) {
            remap[used[i]] = 0;
        }
        out.u8(DICTIONARY);
        out.i32(distinct);
        ints.encode(to, count, 4, out);
        entries(column.dictionary(), distinct, out);
    }

    /** Gives the codes numbers in the order of their first use; returns how many there are. */
    private int renumber(int[] codes, int offset, int count, int known, long[] to) {
        int distinct = known;
        for (int i = 0; i < count; i++) {
            int code = codes[offset + i];
            int mapped = remap[code];
            // Without a branch: whether a code is new can seldom be guessed.
            int isNew = mapped - 1 >>> 31;
            used[distinct] = code;
            distinct += isNew;
            mapped += distinct & -isNew;
            remap[code] = mapped;
            to[i] = mapped - 1L;
        }
        return distinct;
    }

    /** Writes the first {@code distinct} entries of {@link #used}. */
    private void entries(Column dictionary, int distinct, ByteWriter out) {
        if (!(dictionary instanceof StringColumn strings)) {
            encode(dictionary.gather(used, distinct), out);
            return;
        }
        out.u8(PLAIN);
        long[] to = longs(distinct);
        int size = lengths(strings, used, distinct, to);
        ints.encode(to, distinct, 4, out);
        strings(strings, used, distinct, size, out);
    }

    /** Returns the sum of the lengths. */
    private static int lengths(StringColumn column, int[] rows, int count, long[] to) {
        int[] offsets = column.offsets();
        int offset = column.offset();
        long sum = 0;
        for (int i = 0; i < count; i++) {
            int at = offset + rows[i];
            to[i] = (long) offsets[at + 1] - offsets[at];
            sum += to[i];
        }
        return Math.toIntExact(sum);
    }

    private static void strings(StringColumn column, int[] rows, int count, int size, ByteWriter out) {
        int at = out.reserve(size);
        GranuleRows.copy(column.bytes(), column.offsets(), column.offset(), rows, 0, count, out.bytes(), at);
    }
}
