package io.millrace.values.type;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumn;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Columns from arrays, and from one shape to another. */
public final class ColumnShapes {
    private ColumnShapes() {}

    /** Integers narrowed to the type's width; takes ownership where the width is 64 bits. */
    public static Column ofLongs(DataType type, long[] values, int rowCount) {
        return switch (TypeTraits.widthBytes(type)) {
            case 1 -> {
                byte[] out = new byte[rowCount];
                for (int i = 0; i < rowCount; i++) {
                    out[i] = (byte) values[i];
                }
                yield new ByteColumn(out, 0, rowCount);
            }
            case 2 -> {
                short[] out = new short[rowCount];
                for (int i = 0; i < rowCount; i++) {
                    out[i] = (short) values[i];
                }
                yield new ShortColumn(out, 0, rowCount);
            }
            case 4 -> {
                int[] out = new int[rowCount];
                for (int i = 0; i < rowCount; i++) {
                    out[i] = (int) values[i];
                }
                yield new IntColumn(out, 0, rowCount);
            }
            default -> new LongColumn(values, 0, rowCount);
        };
    }

    /** Floats in the type's width; takes ownership where it is 64 bits. */
    public static Column ofDoubles(DataType type, double[] values, int rowCount) {
        if (TypeTraits.widthBytes(type) == 4) {
            float[] out = new float[rowCount];
            for (int i = 0; i < rowCount; i++) {
                out[i] = (float) values[i];
            }
            return new FloatColumn(out, 0, rowCount);
        }
        return new DoubleColumn(values, 0, rowCount);
    }

    /** Takes ownership. */
    public static Column ofBytes(byte[] values, int rowCount) {
        return new ByteColumn(values, 0, rowCount);
    }

    public static ConstColumn constantLong(DataType type, long value, int rowCount) {
        return new ConstColumn(ofLongs(type, new long[] {value}, 1), rowCount);
    }

    public static ConstColumn constantString(String value, int rowCount) {
        return new ConstColumn(string(value), rowCount);
    }

    /** One row. */
    public static Column string(String value) {
        StringColumnBuilder b = new StringColumnBuilder(1);
        b.append(value);
        return b.build();
    }

    /** Without ConstColumn and DictionaryColumn. */
    public static Column flat(Column column) {
        Column full = Columns.full(column);
        return full instanceof DictionaryColumn d ? d.copyFlat() : full;
    }

    /** Without DictionaryColumn at any depth, constants kept. */
    public static Column withoutDictionary(Column column) {
        return switch (column) {
            case DictionaryColumn d -> d.copyFlat();
            case ConstColumn c when hasDictionary(c.single()) ->
                new ConstColumn(withoutDictionary(c.single()), c.rowCount());
            case ArrayColumn a when hasDictionary(a) -> withElements(a, withoutDictionary(a.elements()));
            case NullableColumn n when hasDictionary(n) ->
                new NullableColumn(n.nulls(), n.offset(), withoutDictionary(n.values()));
            case TupleColumn t when hasDictionary(t) ->
                new TupleColumn(t.elements().stream().map(ColumnShapes::withoutDictionary).toList(), t.rowCount());
            default -> column;
        };
    }

    private static boolean hasDictionary(Column column) {
        return switch (column) {
            case ArrayColumn a -> hasDictionary(a.elements());
            case NullableColumn n -> hasDictionary(n.values());
            case TupleColumn t -> t.elements().stream().anyMatch(ColumnShapes::hasDictionary);
            default -> column instanceof DictionaryColumn;
        };
    }

    /** The same rows over other elements, which stand at the same places. */
    public static ArrayColumn withElements(ArrayColumn array, Column elements) {
        int[] offsets = new int[array.rowCount() + 1];
        for (int i = 0; i < array.rowCount(); i++) {
            offsets[i] = array.startAt(i);
            offsets[i + 1] = array.endAt(i);
        }
        return new ArrayColumn(offsets, 0, array.rowCount(), elements);
    }

    /** The same values with elements that start at 0 and end with the last row; const and slices undone. */
    public static ArrayColumn compact(Column column) {
        ArrayColumn a = (ArrayColumn) Columns.full(column);
        int n = a.rowCount();
        int from = n == 0 ? 0 : a.startAt(0);
        int end = n == 0 ? 0 : a.endAt(n - 1);
        int[] offsets = new int[n + 1];
        for (int i = 0; i < n; i++) {
            offsets[i + 1] = a.endAt(i) - from;
        }
        return new ArrayColumn(offsets, 0, n, Columns.full(a.elements()).slice(from, end));
    }

    /** The mask of a full column as 0 and 1, or null when no row is NULL. Fresh. */
    public static byte @Nullable [] nullMask(Column column) {
        int n = column.rowCount();
        boolean any = false;
        byte[] mask = new byte[n];
        if (column instanceof NullableColumn c) {
            byte[] in = c.nulls();
            int from = c.offset();
            int or = 0;
            for (int i = 0; i < n; i++) {
                mask[i] = in[from + i];
                or |= mask[i];
            }
            any = or != 0;
        } else if (column instanceof DictionaryColumn || column instanceof ConstColumn) {
            for (int i = 0; i < n; i++) {
                if (column.isNull(i)) {
                    mask[i] = 1;
                    any = true;
                }
            }
        }
        return any ? mask : null;
    }

    /** The values below a NullableColumn (constants and others as they are). */
    public static Column withoutNulls(Column column) {
        return switch (column) {
            case NullableColumn n -> n.values();
            case ConstColumn c when c.single() instanceof NullableColumn n -> new ConstColumn(n.values(), c.rowCount());
            default -> column;
        };
    }

    /** Puts a mask over plain values. */
    public static Column withMask(Column values, byte @Nullable [] mask) {
        Column full = Columns.full(values);
        return new NullableColumn(mask == null ? new byte[full.rowCount()] : mask, 0, full);
    }

    /** Wraps flat values of {@code type.inner()} into a dictionary. */
    public static DictionaryColumn toDictionary(LowCardinalityType type, Column flat) {
        return new DictionaryEncoder(type).encode(flat);
    }

    /** {@code 0, 1, …, count - 1}. */
    public static int[] sequence(int count) {
        int[] rows = new int[count];
        Arrays.setAll(rows, i -> i);
        return rows;
    }

    /** Rows whose byte is not zero; {@code count[0]} receives how many. */
    public static int[] selected(byte[] mask, int rowCount, int[] count) {
        int[] rows = new int[rowCount];
        int n = 0;
        for (int i = 0; i < rowCount; i++) {
            rows[n] = i;
            n += mask[i] != 0 ? 1 : 0;
        }
        count[0] = n;
        return rows;
    }
}
