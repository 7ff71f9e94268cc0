package io.millrace.sql.bulk;

import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.IntStream;

/** Columns of any type and form, with about {@code spread} different values. */
public final class SampleColumns {
    private static final double[] ODD_FLOATS = {0.0, -0.0, Double.NaN, Double.longBitsToDouble(-1), 1.0 / 0};
    private static final long[] MIDDLES = {0, 0, Byte.MAX_VALUE, Short.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE};

    private final Random random;
    private final int spread;
    private final long middle;
    private final int shift;

    public SampleColumns(Random random, int spread) {
        this.random = random;
        this.spread = spread;
        this.middle = MIDDLES[random.nextInt(MIDDLES.length)];
        this.shift = random.nextInt(4) == 0 ? random.nextInt(40) : 0;
    }

    /** A slice of a constant, a dictionary or a plain column. */
    public Column inAnyForm(DataType type, int rowCount) {
        Shape shape = type.shape();
        int form = random.nextInt(8);
        if (form == 0) {
            return new ConstColumn(of(shape, 1), rowCount);
        }
        if (form == 1 && !(shape instanceof Shape.OfArray || shape instanceof Shape.OfTuple
                || shape instanceof Shape.OfDictionary)) {
            shape = shape instanceof Shape.OfNullable n ? new Shape.OfDictionary(n.values(), true)
                    : new Shape.OfDictionary(shape, false);
        }
        Column column = of(shape, rowCount + 5);
        return (form == 2 ? ColumnShapes.flat(column) : column).slice(3, rowCount + 3);
    }

    private Column of(Shape shape, int rowCount) {
        return switch (shape) {
            case Shape.OfNullable n -> {
                byte[] nulls = new byte[rowCount];
                IntStream.range(0, rowCount).forEach(row -> nulls[row] = (byte) (random.nextInt(4) / 3));
                yield new NullableColumn(nulls, 0, of(n.values(), rowCount)); // any values lie under the NULLs
            }
            case Shape.OfDictionary d -> {
                Column flat = of(d.isNullable() ? new Shape.OfNullable(d.entries()) : d.entries(), rowCount);
                ColumnBuilder out = d.newBuilder(rowCount);
                IntStream.range(0, rowCount).forEach(row -> out.appendFrom(flat, row));
                yield out.build();
            }
            case Shape.OfArray a -> {
                int[] offsets = new int[rowCount + 1];
                IntStream.range(0, rowCount).forEach(row -> offsets[row + 1] = offsets[row] + random.nextInt(3));
                yield new ArrayColumn(offsets, 0, rowCount, of(a.element(), offsets[rowCount]));
            }
            case Shape.OfTuple t -> new TupleColumn(t.elements().stream().map(e -> of(e, rowCount)).toList(), rowCount);
            default -> {
                ColumnBuilder out = shape.newBuilder(rowCount);
                IntStream.range(0, rowCount).forEach(_ -> append(shape, random.nextInt(spread), out));
                yield out.build();
            }
        };
    }

    private void append(Shape shape, int pick, ColumnBuilder out) {
        if (shape instanceof Shape.OfInteger) {
            Append.bits(out, middle + (pick - spread / 2L << shift));
        } else if (shape instanceof Shape.OfFloat) {
            double value = pick < ODD_FLOATS.length ? ODD_FLOATS[pick] : (pick - spread / 2) * 0.25;
            if (shape.widthBytes() == Float.BYTES) {
                Append.floating(out, (float) value);
            } else {
                Append.floating(out, value);
            }
        } else {
            byte[] bytes = new byte[shape.widthBytes() > 0 ? shape.widthBytes() : pick % 41];
            for (int i = 0; i < Math.min(3, bytes.length); i++) {
                bytes[(pick / 41 + i) % bytes.length] = (byte) (pick / 2 >> 8 * i);
            }
            Append.bytes(out, bytes, 0, bytes.length);
        }
    }

    /** As an object that equals another where the values are the same. */
    public static Object valueAt(Column column, int row) {
        if (column.isNull(row)) {
            return false;
        }
        int at = Cells.plainRow(column, row);
        return switch (Cells.plain(column)) {
            case FloatColumn c -> (double) c.valueAt(at);
            case DoubleColumn c -> c.valueAt(at);
            case StringColumn c -> new String(c.copyBytesAt(at), StandardCharsets.ISO_8859_1);
            case FixedBytesColumn c -> new String(c.copyBytesAt(at), StandardCharsets.ISO_8859_1);
            case ArrayColumn c ->
                IntStream.range(c.startAt(at), c.endAt(at)).mapToObj(e -> valueAt(c.elements(), e)).toList();
            case TupleColumn c -> c.elements().stream().map(e -> valueAt(e, at)).toList();
            case Column c -> Cells.integer(c, at, true);
        };
    }
}
