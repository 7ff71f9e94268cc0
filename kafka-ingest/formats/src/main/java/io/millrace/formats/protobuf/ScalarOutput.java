package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.formats.protobuf.schema.ProtoKind;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;

/** Writes a number, enum or string. NULL writes nothing. Owned by one thread. */
final class ScalarOutput {
    private static final int MAX_NUMBER_CHARS = 400;

    private final ProtoField field;
    private final ProtoKind kind;
    private final int tag;
    private final ColumnSlot slot;
    private final boolean isText;
    private final Shape shape;
    /** Stored units in one whole number, if the column holds integers of up to 8 bytes. */
    private final long unit;
    private final ValueWriter writer;
    /** The enum's number for each value of the column. */
    private final Map<Integer, Integer> enumNumbers = new HashMap<>();
    private final ByteSink scratch = new ByteSink(32);

    ScalarOutput(FieldMatch.Scalar match, FormatSettings settings) {
        this.field = match.field();
        this.kind = field.kind();
        this.tag = ProtobufWire.tagOf(field);
        this.slot = match.slot();
        this.isText = slot.isText();
        this.shape = slot.plain().shape();
        this.unit = shape instanceof Shape.OfInteger ? Integers.powerOfTen(slot.scale()) : 1;
        this.writer = (slot.plain() instanceof BoolType ? NumberType.UINT8 : slot.plain()).newWriter(settings);
        match.enumValues().forEach((number, value) -> enumNumbers.put(value, number));
        if (enumNumbers.isEmpty()) {
            field.enumValues().values().forEach(number -> enumNumbers.put(number, number));
        }
    }

    void write(Column[] columns, int row, ByteSink out) {
        Column column = slot.column(columns);
        if (column.isNull(row)) {
            if (field.isRequired()) {
                throw badCast("NULL");
            }
        } else if (kind.isBytes()) {
            writeBytes(Cells.plain(column), Cells.plainRow(column, row), out);
        } else {
            writeNumber(bits(Cells.plain(column), Cells.plainRow(column, row)), out);
        }
    }

    private void writeBytes(Column column, int row, ByteSink out) {
        int before = out.length();
        ProtobufWire.putTag(tag, out);
        int from = out.beginSized();
        if (shape instanceof Shape.OfFixedBytes) {
            writer.binary(column, row, out);
        } else {
            writer.text(column, row, out);
        }
        if (out.length() == from && !field.hasPresence()) {
            out.truncate(before);
        } else {
            out.endSized(from);
        }
    }

    private void writeNumber(long bits, ByteSink out) {
        if (bits == 0 && !field.hasPresence()) {
            return;
        }
        if (!field.isPacked()) {
            ProtobufWire.putTag(tag, out);
        }
        if ((tag & 7) == ProtobufWire.VARINT) {
            out.putVarint(kind == ProtoKind.SINT32 || kind == ProtoKind.SINT64 ? ProtobufWire.zigzag(bits) : bits);
        } else {
            out.putLittleEndian(bits, (tag & 7) == ProtobufWire.FIXED64 ? 8 : 4);
        }
    }

    private long bits(Column column, int row) {
        try {
            if (kind.isFloating()) {
                double value = floating(column, row);
                if (value == 0 && !field.hasPresence()) {
                    return 0; // ClickHouse leaves out -0 too
                }
                return kind == ProtoKind.FLOAT ? Float.floatToRawIntBits((float) value)
                        : Double.doubleToRawLongBits(value);
            }
            if (kind != ProtoKind.ENUM) {
                return integer(column, row);
            }
            Integer number = isText ? field.enumValues().get(text(column, row))
                    : enumNumbers.get((int) integer(column, row));
            if (number == null) {
                throw badCast(text(column, row));
            }
            return number;
        } catch (NumberFormatException _) {
            throw badCast(text(column, row));
        }
    }

    private double floating(Column column, int row) {
        if (shape instanceof Shape.OfInteger) {
            long value = Cells.integer(column, row, shape.isSigned());
            return (shape.isSigned() ? (double) value : DoubleInput.unsignedToDouble(value)) / (double) unit;
        }
        if (column instanceof DoubleColumn doubles) {
            return doubles.valueAt(row);
        }
        return column instanceof FloatColumn floats ? floats.valueAt(row) : Double.parseDouble(text(column, row));
    }

    /** A fraction is cut off. */
    private long integer(Column column, int row) {
        if (shape instanceof Shape.OfInteger) {
            long value = Cells.integer(column, row, shape.isSigned()) / unit;
            if (kind.holds(value, shape.isSigned())) {
                return value;
            }
            throw badCast(text(column, row));
        }
        String text = text(column, row);
        if (kind == ProtoKind.BOOL && (text.equals("true") || text.equals("false"))) {
            return text.equals("true") ? 1 : 0;
        }
        BigInteger value = isText ? new BigInteger(text)
                : (shape instanceof Shape.OfFloat ? new BigDecimal(floating(column, row)) : new BigDecimal(text))
                        .toBigInteger();
        if (!kind.holds(value)) {
            throw badCast(text);
        }
        return value.longValue();
    }

    private String text(Column column, int row) {
        scratch.clear();
        writer.text(column, row, scratch);
        if (scratch.length() > MAX_NUMBER_CHARS) {
            throw badCast("of " + scratch.length() + " bytes");
        }
        return scratch.copyString().trim(); // also drops the padding of a FixedString
    }

    private UserException badCast(String value) {
        return new UserException(ErrorCode.PROTOBUF_BAD_CAST,
                "The value " + value + " in the column " + slot + " does not fit the field " + field);
    }
}
