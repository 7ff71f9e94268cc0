package io.millrace.values.column;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Physical columns as bytes, for temporary files and for messages between nodes. Numbers are little-endian.
 *
 * <pre>
 * all      version:1  columns
 * columns  count:4  column...
 * column   kind:1  rowCount:4  its arrays, then its inner columns
 * </pre>
 *
 * There is no checksum: whoever stores or carries the bytes has one.
 */
public final class ColumnBytes {
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 5;
    /** More than a type can have, and less than the stack. */
    private static final int MAX_DEPTH = 1024;

    /** The position is what is written. */
    private enum Kind {
        BYTE, SHORT, INT, LONG, FLOAT, DOUBLE, FIXED, STRING, DICTIONARY, NULLABLE, ARRAY, TUPLE, CONSTANT
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    private final ByteBuffer buffer;

    private ColumnBytes(ByteBuffer buffer) {
        this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Writes only the rows of a slice, and of a dictionary only the entries in use if it has more than the column has rows.
     *
     * @param columns of any physical shape; their row counts may differ
     * @throws UserException MEMORY_LIMIT_EXCEEDED (241)
     */
    public static byte[] encode(List<? extends Column> columns) {
        List<Column> compacted = columns.stream().map(ColumnBytes::compacted).toList();
        byte[] bytes = new byte[Allowance.arrayLength(1 + lengthOf(compacted), 1)];
        new ColumnBytes(ByteBuffer.wrap(bytes).put(VERSION)).writeAll(compacted);
        return bytes;
    }

    /** As {@link #decode(byte[], int, int)}, of a whole array. */
    public static List<Column> decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /**
     * The columns in the shapes that they had. They share nothing with {@code bytes}, and are about as large.
     *
     * @throws UserException INCORRECT_DATA (117) for anything that {@link #encode} does not write; MEMORY_LIMIT_EXCEEDED (241)
     */
    public static List<Column> decode(byte[] bytes, int offset, int length) {
        Allowance.ask(length);
        ColumnBytes reader = new ColumnBytes(ByteBuffer.wrap(bytes, offset, length).slice());
        byte version = reader.next(1).get();
        if (version != VERSION) {
            throw reader.damaged("they have version " + version + ", and this node reads version " + VERSION);
        }
        List<Column> columns;
        try {
            columns = reader.readAll(0);
        } catch (IllegalArgumentException e) {
            throw reader.damaged("inner columns do not fit: " + e.getMessage());
        }
        if (reader.buffer.hasRemaining()) {
            throw reader.damaged("bytes are left over");
        }
        return columns;
    }

    private static long lengthOf(List<Column> columns) {
        return 4 + columns.stream().mapToLong(ColumnBytes::lengthOf).sum();
    }

    private static long lengthOf(Column column) {
        long count = column.rowCount();
        return HEADER_BYTES + switch (column) {
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _,FloatColumn _,DoubleColumn _,StringColumn _ ->
                column.sizeBytes();
            case FixedBytesColumn c -> 4 + c.sizeBytes();
            case DictionaryColumn c -> 4 * count + 1 + lengthOf(c.dictionary());
            case NullableColumn c -> count + lengthOf(c.values());
            case ArrayColumn c -> 4 * count + lengthOf(c.elements());
            case TupleColumn c -> lengthOf(c.elements());
            case ConstColumn c -> lengthOf(c.single());
        };
    }

    /** A few rows would otherwise bring the dictionary of their whole batch. */
    private static Column compacted(Column column) {
        return switch (column) {
            case DictionaryColumn coded when coded.dictionary().rowCount() > coded.rowCount() -> usedEntries(coded);
            case NullableColumn c -> new NullableColumn(c.nulls(), c.offset(), compacted(c.values()));
            case TupleColumn c ->
                new TupleColumn(c.elements().stream().map(ColumnBytes::compacted).toList(), c.rowCount());
            case ConstColumn c -> new ConstColumn(compacted(c.single()), c.rowCount());
            case ArrayColumn c -> {
                int[] offsets = fromZero(c.offsets(), c.offset(), c.rowCount());
                int first = c.offsets()[c.offset()];
                yield new ArrayColumn(offsets, 0, c.rowCount(),
                        compacted(c.elements().slice(first, first + offsets[c.rowCount()])));
            }
            default -> column;
        };
    }

    /** Entry 0 stays in its place, since it may stand for NULL. */
    private static Column usedEntries(DictionaryColumn column) {
        int[] codes = new int[column.rowCount()];
        int[] entries = new int[codes.length + 1];
        int entryCount = 1;
        int[] table = new int[Integer.highestOneBit(codes.length + 1) * 4];
        int shift = Integer.numberOfLeadingZeros(table.length - 1);
        for (int row = 0; row < codes.length; row++) {
            int entry = column.codeAt(row);
            if (entry != 0) {
                int slot = (entry * 0x9E3779B9) >>> shift;
                while (table[slot] != 0 && entries[table[slot]] != entry) {
                    slot = (slot + 1) & (table.length - 1);
                }
                if (table[slot] == 0) {
                    entries[entryCount] = entry;
                    table[slot] = entryCount++;
                }
                codes[row] = table[slot];
            }
        }
        return new DictionaryColumn(column.dictionary().gather(entries, entryCount), column.isNullable(), codes, 0,
                codes.length);
    }

    private static int[] fromZero(int[] offsets, int from, int rowCount) {
        int[] out = new int[rowCount + 1];
        for (int i = 0; i <= rowCount; i++) {
            out[i] = offsets[from + i] - offsets[from];
        }
        return out;
    }

    private void writeAll(List<Column> columns) {
        next(4).putInt(columns.size());
        columns.forEach(this::write);
    }

    /** @param column {@link #compacted} */
    private void write(Column column) {
        int count = column.rowCount();
        switch (column) {
            case ByteColumn c -> begin(Kind.BYTE, count, 1).put(c.values(), c.offset(), count);
            case ShortColumn c -> begin(Kind.SHORT, count, 2).asShortBuffer().put(c.values(), c.offset(), count);
            case IntColumn c -> begin(Kind.INT, count, 4).asIntBuffer().put(c.values(), c.offset(), count);
            case LongColumn c -> begin(Kind.LONG, count, 8).asLongBuffer().put(c.values(), c.offset(), count);
            case FloatColumn c -> begin(Kind.FLOAT, count, 4).asFloatBuffer().put(c.values(), c.offset(), count);
            case DoubleColumn c -> begin(Kind.DOUBLE, count, 8).asDoubleBuffer().put(c.values(), c.offset(), count);
            case FixedBytesColumn c -> {
                begin(Kind.FIXED, count, 0);
                next(4).putInt(c.width());
                next((long) count * c.width()).put(c.bytes(), c.startAt(0), count * c.width());
            }
            case StringColumn c -> {
                int[] offsets = fromZero(c.offsets(), c.offset(), count);
                begin(Kind.STRING, count, 4).asIntBuffer().put(offsets, 1, count);
                next(offsets[count]).put(c.bytes(), c.offsets()[c.offset()], offsets[count]);
            }
            case DictionaryColumn c -> {
                begin(Kind.DICTIONARY, count, 4).asIntBuffer().put(c.codes(), c.offset(), count);
                next(1).put((byte) (c.isNullable() ? 1 : 0));
                write(c.dictionary());
            }
            case NullableColumn c -> {
                begin(Kind.NULLABLE, count, 1).put(c.nulls(), c.offset(), count);
                write(c.values());
            }
            case ArrayColumn c -> {
                begin(Kind.ARRAY, count, 4).asIntBuffer().put(c.offsets(), 1, count);
                write(c.elements());
            }
            case TupleColumn c -> {
                begin(Kind.TUPLE, count, 0);
                writeAll(c.elements());
            }
            case ConstColumn c -> {
                begin(Kind.CONSTANT, count, 0);
                write(c.single());
            }
        }
    }

    /** Returns the place for the column's first array. */
    private ByteBuffer begin(Kind kind, int rowCount, int bytesEach) {
        next(HEADER_BYTES).put((byte) KINDS.indexOf(kind)).putInt(rowCount);
        return next((long) rowCount * bytesEach);
    }

    /** The next bytes, which the buffer skips. Readers call it before they allocate, so a wrong length costs no memory. */
    private ByteBuffer next(long length) {
        if (length < 0 || length > buffer.remaining()) {
            throw damaged(length + " bytes are expected, and " + buffer.remaining() + " are left");
        }
        int at = buffer.position();
        buffer.position(at + (int) length);
        return buffer.slice(at, (int) length).order(buffer.order());
    }

    private List<Column> readAll(int depth) {
        List<Column> columns = new ArrayList<>();
        for (int left = readCount(); left > 0; left--) {
            columns.add(read(depth));
        }
        return columns;
    }

    private Column read(int depth) {
        byte kind = next(1).get();
        if (kind < 0 || kind >= KINDS.size() || depth > MAX_DEPTH) {
            throw damaged("there is a column of kind " + kind + " at depth " + depth);
        }
        int count = readCount();
        return switch (KINDS.get(kind)) {
            case BYTE -> new ByteColumn(readBytes(count), 0, count);
            case SHORT -> {
                ByteBuffer source = next(2L * count);
                short[] values = new short[count];
                source.asShortBuffer().get(values);
                yield new ShortColumn(values, 0, count);
            }
            case INT -> new IntColumn(readInts(0, count), 0, count);
            case LONG -> {
                ByteBuffer source = next(8L * count);
                long[] values = new long[count];
                source.asLongBuffer().get(values);
                yield new LongColumn(values, 0, count);
            }
            case FLOAT -> {
                ByteBuffer source = next(4L * count);
                float[] values = new float[count];
                source.asFloatBuffer().get(values);
                yield new FloatColumn(values, 0, count);
            }
            case DOUBLE -> {
                ByteBuffer source = next(8L * count);
                double[] values = new double[count];
                source.asDoubleBuffer().get(values);
                yield new DoubleColumn(values, 0, count);
            }
            case FIXED -> {
                int width = readCount();
                yield new FixedBytesColumn(readBytes((long) count * width), width, 0, count);
            }
            case STRING -> {
                int[] offsets = readOffsets(count);
                yield new StringColumn(readBytes(offsets[count]), offsets, 0, count);
            }
            case DICTIONARY -> readDictionary(count, depth);
            case NULLABLE -> new NullableColumn(readBytes(count), 0, readInner(count, depth));
            case ARRAY -> {
                int[] offsets = readOffsets(count);
                yield new ArrayColumn(offsets, 0, count, readInner(offsets[count], depth));
            }
            case TUPLE -> new TupleColumn(readAll(depth + 1), count);
            case CONSTANT -> new ConstColumn(read(depth + 1), count);
        };
    }

    private Column readDictionary(int count, int depth) {
        int[] codes = readInts(0, count);
        boolean isNullable = next(1).get() != 0;
        Column dictionary = read(depth + 1);
        int entryCount = dictionary.rowCount();
        for (int code : codes) {
            if (code < 0 || code >= entryCount) {
                throw damaged("code " + code + " is not in a dictionary of " + entryCount + " entries");
            }
        }
        return new DictionaryColumn(dictionary, isNullable, codes, 0, count);
    }

    private Column readInner(int rowCount, int depth) {
        Column inner = read(depth + 1);
        if (inner.rowCount() != rowCount) {
            throw damaged("an inner column has " + inner.rowCount() + " rows instead of " + rowCount);
        }
        return inner;
    }

    private int readCount() {
        int count = next(4).getInt();
        if (count < 0) {
            throw damaged("a count is " + count);
        }
        return count;
    }

    private int[] readOffsets(int count) {
        int[] offsets = readInts(1, count);
        for (int row = 0; row < count; row++) {
            if (offsets[row + 1] < offsets[row]) {
                throw damaged("row " + row + " ends before it starts");
            }
        }
        return offsets;
    }

    private byte[] readBytes(long count) {
        ByteBuffer source = next(count);
        byte[] values = new byte[source.remaining()];
        source.get(values);
        return values;
    }

    private int[] readInts(int zeroCount, int count) {
        ByteBuffer source = next(4L * count);
        int[] values = new int[zeroCount + count];
        source.asIntBuffer().get(values, zeroCount, count);
        return values;
    }

    private UserException damaged(String why) {
        return new UserException(ErrorCode.INCORRECT_DATA,
                "Cannot read columns at byte " + buffer.position() + " of " + buffer.limit() + ": " + why);
    }
}
