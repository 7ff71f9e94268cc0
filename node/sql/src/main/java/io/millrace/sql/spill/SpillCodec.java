package io.millrace.sql.spill;

import io.millrace.values.allowance.Allowance;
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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Physical columns as bytes: for each its kind, its row count, and its arrays as they lie in memory. Owned by one thread. */
final class SpillCodec {
    private static final int HEADER_BYTES = 16;

    private enum Kind {
        BYTE, SHORT, INT, LONG, FLOAT, DOUBLE, FIXED, STRING, DICTIONARY, NULLABLE, ARRAY, TUPLE, CONSTANT
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    private byte[] bytes;
    private ByteBuffer buffer;

    private SpillCodec(byte[] bytes) {
        this.bytes = bytes;
        this.buffer = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    static SpillCodec encode(List<Column> columns) {
        List<Column> compacted = columns.stream().map(SpillCodec::compacted).toList();
        long length = HEADER_BYTES + compacted.stream().mapToLong(each -> each.sizeBytes() + 4 * HEADER_BYTES).sum();
        SpillCodec codec = new SpillCodec(new byte[Allowance.arrayLength(length, 1)]);
        codec.writeAll(compacted);
        return codec;
    }

    /** What was encoded, up to {@link #length}. */
    byte[] bytes() {
        return bytes;
    }

    int length() {
        return buffer.position();
    }

    static List<Column> decode(byte[] bytes) {
        return new SpillCodec(bytes).readAll();
    }

    /** A few rows of a partition would otherwise bring the dictionary of their whole batch. */
    private static Column compacted(Column column) {
        return switch (column) {
            case DictionaryColumn coded when coded.dictionary().rowCount() > coded.rowCount() -> usedEntries(coded);
            case NullableColumn c -> new NullableColumn(c.nulls(), c.offset(), compacted(c.values()));
            case TupleColumn c ->
                new TupleColumn(c.elements().stream().map(SpillCodec::compacted).toList(), c.rowCount());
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
                int[] offsets = fromZero(c.offsets(), c.offset(), count);
                int first = c.offsets()[c.offset()];
                begin(Kind.ARRAY, count, 4).asIntBuffer().put(offsets, 1, count);
                write(c.elements().slice(first, first + offsets[count]));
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
        next(5).put((byte) KINDS.indexOf(kind)).putInt(rowCount);
        return next((long) rowCount * bytesEach);
    }

    /** The next bytes, which the buffer skips. It grows only while it is written. */
    private ByteBuffer next(long length) {
        int at = buffer.position();
        if (length > buffer.remaining()) {
            bytes = new byte[Allowance.grownLength(buffer.capacity(), at + length, 1)];
            buffer = ByteBuffer.wrap(bytes).order(buffer.order()).put(buffer.flip());
        }
        buffer.position(at + (int) length);
        return buffer.slice(at, (int) length).order(buffer.order());
    }

    private List<Column> readAll() {
        List<Column> columns = new ArrayList<>();
        for (int left = buffer.getInt(); left > 0; left--) {
            columns.add(read());
        }
        return columns;
    }

    private Column read() {
        Kind kind = KINDS.get(buffer.get());
        int count = buffer.getInt();
        return switch (kind) {
            case BYTE -> new ByteColumn(readBytes(count), 0, count);
            case SHORT -> {
                short[] values = new short[count];
                next(2L * count).asShortBuffer().get(values);
                yield new ShortColumn(values, 0, count);
            }
            case INT -> new IntColumn(readInts(0, count), 0, count);
            case LONG -> {
                long[] values = new long[count];
                next(8L * count).asLongBuffer().get(values);
                yield new LongColumn(values, 0, count);
            }
            case FLOAT -> {
                float[] values = new float[count];
                next(4L * count).asFloatBuffer().get(values);
                yield new FloatColumn(values, 0, count);
            }
            case DOUBLE -> {
                double[] values = new double[count];
                next(8L * count).asDoubleBuffer().get(values);
                yield new DoubleColumn(values, 0, count);
            }
            case FIXED -> {
                int width = buffer.getInt();
                yield new FixedBytesColumn(readBytes(count * width), width, 0, count);
            }
            case STRING -> {
                int[] offsets = readInts(1, count);
                yield new StringColumn(readBytes(offsets[count]), offsets, 0, count);
            }
            case DICTIONARY -> {
                int[] codes = readInts(0, count);
                boolean isNullable = buffer.get() != 0;
                yield new DictionaryColumn(read(), isNullable, codes, 0, count);
            }
            case NULLABLE -> new NullableColumn(readBytes(count), 0, read());
            case ARRAY -> new ArrayColumn(readInts(1, count), 0, count, read());
            case TUPLE -> new TupleColumn(readAll(), count);
            case CONSTANT -> new ConstColumn(read(), count);
        };
    }

    private byte[] readBytes(int count) {
        byte[] values = new byte[count];
        buffer.get(values);
        return values;
    }

    private int[] readInts(int zeroCount, int count) {
        int[] values = new int[zeroCount + count];
        next(4L * count).asIntBuffer().get(values, zeroCount, count);
        return values;
    }
}
