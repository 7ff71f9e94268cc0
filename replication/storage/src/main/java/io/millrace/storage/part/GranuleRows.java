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
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Rows of one granule after another, in memory that is used again and stays in the caches: what a call returns is valid until the next one.
 * Rows that are all the same become a constant, which makes the later steps nearly free: sorted rows often have them. Owned by one thread.
 */
final class GranuleRows {
    /** Buffers above this size are allocated for one use and not kept. */
    private static final int MAX_KEPT_BYTES = 8 << 20;
    /** With fewer rows a constant is encoded like other values. */
    private static final int MIN_CONSTANT_ROWS = ChunkEncoder.MIN_CONSTANT_ROWS;

    private byte[] bytes = new byte[0];
    private short[] shorts = new short[0];
    private int[] ints = new int[0];
    private long[] longs = new long[0];
    private int[] picked = new int[0];
    private final List<GranuleRows> inner = new ArrayList<>();

    /** The column itself, or a constant if it is seen at once that all its rows are the same. */
    static Column orConstant(Column column) {
        int count = column.rowCount();
        if (column instanceof ConstColumn c) {
            return isPlain(c.single()) ? c : c.copyFull();
        }
        if (count < MIN_CONSTANT_ROWS) {
            return column;
        }
        boolean constant = switch (column) {
            case ByteColumn c -> isConstant(c.values(), c.offset(), count, 1);
            case ShortColumn c -> isConstant(c.values(), c.offset(), count);
            case IntColumn c -> isConstant(c.values(), c.offset(), count);
            case LongColumn c -> isConstant(c.values(), c.offset(), count);
            case DictionaryColumn c -> isConstant(c.codes(), c.offset(), count);
            case FixedBytesColumn c -> isConstant(c.bytes(), c.startAt(0), count, c.width());
            case StringColumn c -> c.endAt(count - 1) == c.startAt(0);
            case ArrayColumn c -> c.endAt(count - 1) == c.startAt(0);
            // Floats that are equal may differ in their bits, and the values under NULL are arbitrary.
            case FloatColumn _,DoubleColumn _,NullableColumn _,TupleColumn _,ConstColumn _ -> false;
        };
        return constant ? new ConstColumn(column.slice(0, 1), count) : column;
    }

    /** Whether the encoder and the checksum know a constant of this shape. */
    private static boolean isPlain(Column single) {
        return switch (single) {
            case ArrayColumn c -> c.lengthAt(0) == 0;
            case FloatColumn _,DoubleColumn _,NullableColumn _,TupleColumn _ -> false;
            default -> true;
        };
    }

    private static boolean isConstant(byte[] values, int from, int count, int width) {
        int size = count * width;
        return Arrays.equals(values, from, from + size - width, values, from + width, from + size);
    }

    private static boolean isConstant(short[] values, int from, int count) {
        return Arrays.equals(values, from, from + count - 1, values, from + 1, from + count);
    }

    private static boolean isConstant(int[] values, int from, int count) {
        return Arrays.equals(values, from, from + count - 1, values, from + 1, from + count);
    }

    private static boolean isConstant(long[] values, int from, int count) {
        return Arrays.equals(values, from, from + count - 1, values, from + 1, from + count);
    }

    /** {@code rows[from, from + count)} of a column, in that order. */
    Column gather(Column column, int[] rows, int from, int count) {
        return switch (column) {
            case ByteColumn c -> {
                byte[] to = bytes(count);
                gather(c.values(), c.offset(), rows, from, count, to);
                yield orConstant(new ByteColumn(to, 0, count));
            }
            case ShortColumn c -> {
                short[] to = shorts(count);
                gather(c.values(), c.offset(), rows, from, count, to);
                yield orConstant(new ShortColumn(to, 0, count));
            }
            case IntColumn c -> {
                int[] to = ints(count);
                gather(c.values(), c.offset(), rows, from, count, to);
                yield orConstant(new IntColumn(to, 0, count));
            }
            case DictionaryColumn c -> {
                int[] to = ints(count);
                gather(c.codes(), c.offset(), rows, from, count, to);
                yield orConstant(new DictionaryColumn(c.dictionary(), c.isNullable(), to, 0, count));
            }
            case LongColumn c -> {
                long[] to = longs(count);
                gather(c.values(), c.offset(), rows, from, count, to);
                yield orConstant(new LongColumn(to, 0, count));
            }
            case FixedBytesColumn c -> {
                int width = c.width();
                byte[] to = bytes(Math.multiplyExact(count, width));
                gather(c.bytes(), c.startAt(0), width, rows, from, count, to);
                yield orConstant(new FixedBytesColumn(to, width, 0, count));
            }
            case StringColumn c -> strings(c, rows, from, count);
            case ArrayColumn c -> arrays(c, rows, from, count);
            case NullableColumn c -> {
                byte[] nulls = bytes(count);
                gather(c.nulls(), c.offset(), rows, from, count, nulls);
                Column values = inner(0).gather(c.values(), rows, from, count);
                yield new NullableColumn(nulls, 0, values instanceof ConstColumn k ? k.copyFull() : values);
            }
            case FloatColumn c -> c.gather(Arrays.copyOfRange(rows, from, from + count), count);
            case DoubleColumn c -> c.gather(Arrays.copyOfRange(rows, from, from + count), count);
            case TupleColumn c -> tuples(c, rows, from, count);
            case ConstColumn c -> c.slice(0, count);
        };
    }

    private Column strings(StringColumn c, int[] rows, int from, int count) {
        int[] offsets = ints(count + 1);
        int total = lengths(c.offsets(), c.offset(), rows, from, count, offsets);
        int length = offsets[1];
        byte[] to = bytes(total);
        if (total > 0) {
            copy(c.bytes(), c.offsets(), c.offset(), rows, from, count, to, 0);
        } else if (count >= MIN_CONSTANT_ROWS) {
            return new ConstColumn(new StringColumn(new byte[0], new int[2], 0, 1), count);
        }
        StringColumn gathered = new StringColumn(to, offsets, 0, count);
        if (count >= MIN_CONSTANT_ROWS && (long) length * count == total && isConstant(to, 0, count, length)
                && isEvery(offsets, count, length)) {
            return new ConstColumn(gathered.slice(0, 1), count);
        }
        return gathered;
    }

    private static boolean isEvery(int[] offsets, int count, int length) {
        for (int i = 1; i <= count; i++) {
            if (offsets[i] - offsets[i - 1] != length) {
                return false;
            }
        }
        return true;
    }

    private Column arrays(ArrayColumn c, int[] rows, int from, int count) {
        int[] offsets = ints(count + 1);
        int total = lengths(c.offsets(), c.offset(), rows, from, count, offsets);
        if (total == 0 && count >= MIN_CONSTANT_ROWS) {
            return new ConstColumn(new ArrayColumn(new int[2], 0, 1, c.elements().slice(0, 0)), count);
        }
        int[] places = picked(total);
        spread(c.offsets(), c.offset(), rows, from, count, places);
        Column elements = inner(0).gather(c.elements(), places, 0, total);
        return new ArrayColumn(offsets, 0, count, elements instanceof ConstColumn k ? k.copyFull() : elements);
    }

    private Column tuples(TupleColumn c, int[] rows, int from, int count) {
        List<Column> elements = new ArrayList<>();
        for (int i = 0; i < c.elements().size(); i++) {
            elements.add(Columns.full(inner(i).gather(c.elements().get(i), rows, from, count)));
        }
        return new TupleColumn(elements, count);
    }

    private GranuleRows inner(int index) {
        if (index == inner.size()) {
            inner.add(new GranuleRows());
        }
        return inner.get(index);
    }

    /** The capacity for a buffer that is kept. */
    private static int roomFor(int count) {
        return Math.max(PartLayout.GRANULE_ROWS + 1, count + (count >>> 2));
    }

    private byte[] bytes(int count) {
        if (count > MAX_KEPT_BYTES / Byte.BYTES) {
            return new byte[count];
        }
        if (bytes.length < count) {
            bytes = new byte[roomFor(count)];
        }
        return bytes;
    }

    private short[] shorts(int count) {
        if (count > MAX_KEPT_BYTES / Short.BYTES) {
            return new short[count];
        }
        if (shorts.length < count) {
            shorts = new short[roomFor(count)];
        }
        return shorts;
    }

    private int[] ints(int count) {
        if (count > MAX_KEPT_BYTES / Integer.BYTES) {
            return new int[count];
        }
        if (ints.length < count) {
            ints = new int[roomFor(count)];
        }
        return ints;
    }

    private int[] picked(int count) {
        if (count > MAX_KEPT_BYTES / Integer.BYTES) {
            return new int[count];
        }
        if (picked.length < count) {
            picked = new int[roomFor(count)];
        }
        return picked;
    }

    private long[] longs(int count) {
        if (count > MAX_KEPT_BYTES / Long.BYTES) {
            return new long[count];
        }
        if (longs.length < count) {
            longs = new long[roomFor(count)];
        }
        return longs;
    }

    // Each loop over the rows is a method of its own, shared by all columns: a JVM that has just started compiles it alone and soon.

    private static void gather(byte[] values, int offset, int[] rows, int from, int count, byte[] to) {
        for (int i = 0; i < count; i++) {
            to[i] = values[offset + rows[from + i]];
        }
    }

    private static void gather(short[] values, int offset, int[] rows, int from, int count, short[] to) {
        for (int i = 0; i < count; i++) {
            to[i] = values[offset + rows[from + i]];
        }
    }

    private static void gather(int[] values, int offset, int[] rows, int from, int count, int[] to) {
        for (int i = 0; i < count; i++) {
            to[i] = values[offset + rows[from + i]];
        }
    }

    private static void gather(long[] values, int offset, int[] rows, int from, int count, long[] to) {
        for (int i = 0; i < count; i++) {
            to[i] = values[offset + rows[from + i]];
        }
    }

    private static void gather(byte[] values, int start, int width, int[] rows, int from, int count, byte[] to) {
        for (int i = 0; i < count; i++) {
            System.arraycopy(values, start + rows[from + i] * width, to, i * width, width);
        }
    }

    /** New offsets, beginning with 0; returns the last. */
    private static int lengths(int[] offsets, int offset, int[] rows, int from, int count, int[] to) {
        long total = 0;
        to[0] = 0;
        for (int i = 0; i < count; i++) {
            int at = offset + rows[from + i];
            total += offsets[at + 1] - offsets[at];
            to[i + 1] = (int) total;
        }
        return Math.toIntExact(total);
    }

    /** The places of all elements of the rows' arrays. */
    private static void spread(int[] offsets, int offset, int[] rows, int from, int count, int[] to) {
        int out = 0;
        for (int i = 0; i < count; i++) {
            int at = offset + rows[from + i];
            int end = offsets[at + 1];
            for (int e = offsets[at]; e < end; e++) {
                to[out++] = e;
            }
        }
    }

    /** Copies strings one after another. It may overwrite what follows them. */
    static void copy(byte[] source, int[] offsets, int offset, int[] rows, int from, int count, byte[] to, int toFrom) {
        int out = toFrom;
        for (int i = 0; i < count; i++) {
            int at = offset + rows[from + i];
            int start = offsets[at];
            int length = offsets[at + 1] - start;
            if (length > 0) {
                ShortBytes.copy(source, start, to, out, length);
                out += length;
            }
        }
    }
}
