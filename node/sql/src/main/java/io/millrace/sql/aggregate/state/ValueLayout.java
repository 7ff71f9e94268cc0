package io.millrace.sql.aggregate.state;

import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;

/** The ways in which ClickHouse writes a value inside a state. They follow from the shape alone. Values have no dictionaries. */
public enum ValueLayout {
    ROW_BINARY,
    /** Like RowBinary, but a length takes 8 bytes, and a string ends in a zero byte that its length counts. */
    PADDED,
    /** Without a length: the value takes all the bytes there are. Only for shapes that are {@linkplain #isContiguous contiguous}. */
    BARE;

    public static boolean isContiguous(Shape shape) {
        return shape.widthBytes() > 0 || shape instanceof Shape.OfBytes
                || shape instanceof Shape.OfArray a && a.element().widthBytes() > 0;
    }

    public void write(Column column, int row, ByteSink out) {
        switch (column) {
            case LongColumn c -> out.putLittleEndian(c.valueAt(row), 8);
            case StringColumn c -> {
                writeLength(c.lengthAt(row) + (this == PADDED ? 1 : 0), out);
                out.put(c.bytes(), c.startAt(row), c.lengthAt(row));
                if (this == PADDED) {
                    out.put(0);
                }
            }
            case IntColumn c -> out.putLittleEndian(c.valueAt(row), 4);
            case ShortColumn c -> out.putLittleEndian(c.valueAt(row), 2);
            case ByteColumn c -> out.put(c.valueAt(row));
            case FloatColumn c -> StateBytes.putFloating(out, c.valueAt(row), 4);
            case DoubleColumn c -> StateBytes.putFloating(out, c.valueAt(row), 8);
            case FixedBytesColumn c -> out.put(c.bytes(), c.startAt(row), c.width());
            case NullableColumn c -> {
                out.put(c.isNull(row) ? 1 : 0);
                if (!c.isNull(row)) {
                    write(c.values(), row, out);
                }
            }
            case ArrayColumn c -> {
                writeLength(c.lengthAt(row), out);
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    write(c.elements(), e, out);
                }
            }
            case TupleColumn c -> {
                for (int e = 0; e < c.elements().size(); e++) {
                    write(c.elements().get(e), row, out);
                }
                if (c.elements().isEmpty()) {
                    out.put(0);
                }
            }
            case ConstColumn c -> write(c.single(), 0, out);
            case DictionaryColumn c -> throw dictionary();
        }
    }

    private void writeLength(int length, ByteSink out) {
        if (this == ROW_BINARY) {
            out.putVarint(length);
        } else if (this == PADDED) {
            out.putLittleEndian(length, 8);
        }
    }

    private int readLength(StateInput in, int bytesEach) {
        return switch (this) {
            case ROW_BINARY -> in.varintCount(bytesEach);
            case PADDED -> in.count(in.signed(8), bytesEach);
            case BARE -> in.remaining() / bytesEach;
        };
    }

    /** Appends one value to a builder of the shape. */
    public void read(Shape shape, StateInput in, ColumnBuilder to) {
        switch (shape) {
            case Shape.OfInteger s -> Append.bits(to, in.signed(s.widthBytes()));
            case Shape.OfFloat s when s.widthBytes() == 4 -> Append.floating(to, (float) in.floating(4));
            case Shape.OfFloat s -> Append.floating(to, in.floating(8));
            case Shape.OfWideInteger s -> readBytes(s.widthBytes(), in, to);
            case Shape.OfFixedBytes s -> readBytes(s.widthBytes(), in, to);
            case Shape.OfLongPair s -> readBytes(s.widthBytes(), in, to);
            case Shape.OfBytes s -> {
                readBytes(readLength(in, 1) - (this == PADDED ? 1 : 0), in, to);
                in.require(this != PADDED || in.signed(1) == 0, "a string does not end in a zero byte");
            }
            case Shape.OfNullable s -> {
                NullableColumnBuilder nullable = (NullableColumnBuilder) to;
                if (in.flag()) {
                    nullable.appendNull();
                } else {
                    read(s.values(), in, nullable.values());
                    nullable.endValue();
                }
            }
            case Shape.OfArray s -> {
                ArrayColumnBuilder array = (ArrayColumnBuilder) to;
                for (int left = readLength(in, Math.max(1, s.element().widthBytes())); left > 0; left--) {
                    read(s.element(), in, array.elements());
                }
                array.endRow();
            }
            case Shape.OfTuple s -> {
                TupleColumnBuilder tuple = (TupleColumnBuilder) to;
                for (int e = 0; e < s.elements().size(); e++) {
                    read(s.elements().get(e), in, tuple.elements().get(e));
                }
                in.skip(s.elements().isEmpty() ? 1 : 0);
                tuple.endRow();
            }
            case Shape.OfDictionary s -> throw dictionary();
        }
    }

    private static void readBytes(int length, StateInput in, ColumnBuilder to) {
        Append.bytes(to, in.bytes(), in.skip(length), length);
    }

    /** Compares two values in the order of {@link RowComparator}. If they are equal, both inputs stand after them. */
    public int compare(Shape shape, StateInput a, StateInput b) {
        return switch (shape) {
            case Shape.OfInteger s -> s.isSigned() ? Long.compare(a.signed(s.widthBytes()), b.signed(s.widthBytes()))
                    : Long.compareUnsigned(a.unsigned(s.widthBytes()), b.unsigned(s.widthBytes()));
            case Shape.OfFloat s -> Double.compare(a.floating(s.widthBytes()) + 0.0, b.floating(s.widthBytes()) + 0.0);
            case Shape.OfWideInteger s -> {
                int order = 0;
                for (int left = s.widthBytes() / 8; left > 0; left--) {
                    long flip = left == 1 && s.isSigned() ? 0 : Long.MIN_VALUE;
                    int higher = Long.compare(a.signed(8) ^ flip, b.signed(8) ^ flip);
                    order = higher == 0 ? order : higher;
                }
                yield order;
            }
            case Shape.OfLongPair s -> {
                int order = Long.compareUnsigned(a.signed(8), b.signed(8));
                yield order != 0 ? order : Long.compareUnsigned(a.signed(8), b.signed(8));
            }
            case Shape.OfFixedBytes s -> compareBytes(a, s.widthBytes(), b, s.widthBytes());
            case Shape.OfBytes s -> compareBytes(a, readLength(a, 1), b, readLength(b, 1));
            case Shape.OfNullable s -> {
                boolean isNull = a.flag();
                int order = Boolean.compare(isNull, b.flag());
                yield isNull || order != 0 ? order : compare(s.values(), a, b);
            }
            case Shape.OfArray s -> {
                int bytesEach = Math.max(1, s.element().widthBytes());
                int lengthA = readLength(a, bytesEach);
                int lengthB = readLength(b, bytesEach);
                int order = 0;
                for (int e = 0; order == 0 && e < Math.min(lengthA, lengthB); e++) {
                    order = compare(s.element(), a, b);
                }
                yield order != 0 ? order : Integer.compare(lengthA, lengthB);
            }
            case Shape.OfTuple s -> {
                int order = s.elements().isEmpty() ? compareBytes(a, 1, b, 1) : 0;
                for (int e = 0; order == 0 && e < s.elements().size(); e++) {
                    order = compare(s.elements().get(e), a, b);
                }
                yield order;
            }
            case Shape.OfDictionary s -> throw dictionary();
        };
    }

    private static int compareBytes(StateInput a, int lengthA, StateInput b, int lengthB) {
        return Arrays.compareUnsigned(a.bytes(), a.skip(lengthA), a.position(), b.bytes(), b.skip(lengthB),
                b.position());
    }

    private static IllegalArgumentException dictionary() {
        return new IllegalArgumentException("a state holds no LowCardinality");
    }
}
