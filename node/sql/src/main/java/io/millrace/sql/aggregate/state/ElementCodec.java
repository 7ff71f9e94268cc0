package io.millrace.sql.aggregate.state;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;

/** The elements of a list or set in a state: values of one shape and layout, perhaps each after its size in bytes. Owned by one thread. */
public final class ElementCodec {
    private final Shape shape;
    private final ValueLayout layout;
    private final boolean hasSize;
    private final ColumnBuilder checked;
    private final StateInput element = new StateInput();
    private final ByteSink encoded = new ByteSink(64);

    public ElementCodec(Shape shape, ValueLayout layout, boolean hasSize) {
        this.shape = shape;
        this.layout = layout;
        this.hasSize = hasSize;
        this.checked = shape.newBuilder(1);
    }

    public static ElementCodec rowBinary(DataType type) {
        boolean isBytes = type.shape() instanceof Shape.OfBytes; // the size of the element is the length of the string
        return new ElementCodec(type.shape(), isBytes ? ValueLayout.BARE : ValueLayout.ROW_BINARY, isBytes);
    }

    /** As in groupArray. */
    public static ElementCodec ofList(DataType type) {
        return new ElementCodec(type.shape(),
                type.shape() instanceof Shape.OfBytes ? ValueLayout.BARE : ValueLayout.PADDED,
                !isPlainNumber(type) || type == DateType.DATE32);
    }

    /** As in groupUniqArray. */
    public static ElementCodec ofSet(DataType type) {
        return ofSet(type, !isPlainNumber(type) || type == DateType.DATE32);
    }

    public static ElementCodec ofSet(DataType type, boolean hasSize) {
        return new ElementCodec(type.shape(),
                ValueLayout.isContiguous(type.shape()) ? ValueLayout.BARE : ValueLayout.PADDED, hasSize);
    }

    /** Whether ClickHouse keeps the type as an integer or float without a scale. */
    public static boolean isPlainNumber(DataType type) {
        Shape shape = type.shape();
        return (shape instanceof Shape.OfInteger || shape instanceof Shape.OfFloat
                || shape instanceof Shape.OfWideInteger)
                && !(type instanceof DecimalType || type instanceof DateTime64Type
                        || (type instanceof TimeOfDayType time && time.isWide()));
    }

    boolean isBare() {
        return layout == ValueLayout.BARE;
    }

    public Shape shape() {
        return shape;
    }

    /** The value's bytes, without their size; valid until the next call. */
    public ByteSink encode(Column column, int row) {
        encoded.clear();
        layout.write(column, row, encoded);
        return encoded;
    }

    /** The reverse of {@link #encode}. */
    public void decode(byte[] bytes, int from, int endExclusive, ColumnBuilder to) {
        layout.read(shape, element.over(bytes, from, endExclusive), to);
    }

    /** Compares encoded values. */
    public int compare(StateInput a, StateInput b) {
        return layout.compare(shape, a, b);
    }

    /** Writes an encoded value as an element. */
    public void write(byte[] bytes, int from, int length, ByteSink out) {
        if (hasSize) {
            out.putVarint(length);
        }
        out.put(bytes, from, length);
    }

    /** Appends an element to the builder, and returns where its encoded value starts. It ends at the input's position. */
    public int read(StateInput in, ColumnBuilder to) {
        if (!hasSize) {
            int from = in.position();
            layout.read(shape, in, to);
            return from;
        }
        int from = in.skip(in.varintCount(1));
        decode(in.bytes(), from, in.position(), to);
        in.require(element.remaining() == 0, "an element is longer than its value");
        return from;
    }

    /** As {@link #read}, but only checks the element. */
    public int skip(StateInput in) {
        checked.clear();
        return read(in, checked);
    }
}
