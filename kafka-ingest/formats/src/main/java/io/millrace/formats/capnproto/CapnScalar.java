package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.formats.tagged.StoredType;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A number, enum or string. As in ClickHouse, an integer or Data is the stored value of the column's type. */
final class CapnScalar implements CapnStep {
    private final CapnField field;
    private final CapnType type;
    private final StoredType stored;
    private final Shape shape;
    private final ValueWriter writer;
    private final @Nullable CapnEnum values;
    private final byte[] defaultBytes;
    private final CapnPlace blob = new CapnPlace();

    CapnScalar(CapnField field, String columnName, DataType plain, FormatSettings settings) {
        this.field = field;
        this.type = field.type();
        this.stored = new StoredType(columnName, plain, settings);
        this.shape = plain.shape();
        this.writer = plain.newWriter(settings);
        this.values = type.kind() == CapnType.Kind.ENUM ? new CapnEnum(field, plain, settings) : null;
        this.defaultBytes = field.byDefault().bytes().getBytes(StandardCharsets.ISO_8859_1);
    }

    static boolean fits(CapnType type, DataType plain, boolean isOutput) {
        Shape shape = plain.shape();
        return switch (type.kind()) {
            case BOOL, SIGNED, UNSIGNED -> shape instanceof Shape.OfInteger;
            case FLOAT -> shape instanceof Shape.OfFloat;
            case ENUM -> plain instanceof EnumType || plain instanceof StringType && !isOutput;
            case TEXT -> shape.widthBytes() > 0 || plain instanceof StringType;
            case DATA ->
                shape.widthBytes() > Long.BYTES || shape instanceof Shape.OfFixedBytes || plain instanceof StringType;
            case VOID, LIST, STRUCT, GROUP, OPAQUE -> false;
        };
    }

    @Override
    public boolean read(CapnInput in, CapnPlace at, TypedInput to) {
        if (!type.isPointer()) {
            putBits(in.bits(at, field.offset(), type.widthBits()) ^ field.byDefault().bits(), to);
        } else if (in.blob(at, field.offset(), type.kind() == CapnType.Kind.TEXT, blob)) {
            putBytes(in.bytes, blob.startByte(), blob.elementCount, to);
        } else if (defaultBytes.length > 0 || shape instanceof Shape.OfBytes) {
            putBytes(defaultBytes, 0, defaultBytes.length, to);
        } else {
            return false; // no bytes are not a value of this type
        }
        return true;
    }

    private void putBits(long bits, TypedInput to) {
        if (values != null) {
            values.put((int) bits, to);
        } else if (type.kind() == CapnType.Kind.SIGNED) {
            stored.putInteger(cut(bits), to);
        } else if (type.kind() != CapnType.Kind.FLOAT) {
            stored.putUnsigned(bits, to);
        } else if (type.widthBits() == Float.SIZE) {
            to.putFloat(Float.intBitsToFloat((int) bits));
        } else {
            to.putDouble(Double.longBitsToDouble(bits));
        }
    }

    private void putBytes(byte[] bytes, int from, int length, TypedInput to) {
        if (type.kind() == CapnType.Kind.TEXT) {
            to.putBytes(bytes, from, length);
        } else {
            stored.putBinary(bytes, from, length, to);
        }
    }

    @Override
    public void write(Column column, int row, CapnOutput out, CapnPlace at) {
        if (column.isNull(row)) {
            throw cannotHold("NULL");
        }
        Column plain = Cells.plain(column);
        int plainRow = Cells.plainRow(column, row);
        if (!type.isPointer()) {
            out.putBits(at, field.offset(), type.widthBits(), bitsOf(plain, plainRow) ^ field.byDefault().bits());
            return;
        }
        int from = out.segment.length();
        if (type.kind() == CapnType.Kind.TEXT) {
            writer.text(plain, plainRow, out.segment);
            out.segment.put(0);
        } else {
            stored.writeBytes(plain, plainRow, out.segment);
        }
        out.endBlob(at, field.offset(), from);
    }

    private long bitsOf(Column column, int row) {
        if (type.kind() == CapnType.Kind.FLOAT) {
            return type.bitsOf(Cells.floating(column, row));
        }
        long value = Cells.integer(column, row, shape.isSigned());
        if (values != null) {
            return values.numberOf((int) value);
        }
        if (type.kind() == CapnType.Kind.BOOL) {
            return value == 0 ? 0 : 1;
        }
        if (cut(value) != value || value < 0 && shape.isSigned() != (type.kind() == CapnType.Kind.SIGNED)) {
            throw cannotHold(shape.isSigned() ? Long.toString(value) : Long.toUnsignedString(value));
        }
        return value;
    }

    /** To the width and sign of the field. */
    private long cut(long value) {
        int spareBits = Long.SIZE - type.widthBits();
        return type.kind() == CapnType.Kind.SIGNED ? value << spareBits >> spareBits : value << spareBits >>> spareBits;
    }

    private UserException cannotHold(String value) {
        return new UserException(ErrorCode.CAPN_PROTO_BAD_CAST, "The field " + field.name() + " of type " + type.name()
                + " cannot hold " + value + ", a value of " + stored);
    }
}
