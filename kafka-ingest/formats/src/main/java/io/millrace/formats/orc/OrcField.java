package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarField;
import io.millrace.formats.columnar.ColumnarKind;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import java.util.List;
import org.apache.orc.OrcProto;

/** One column of a file. */
record OrcField(OrcFile file, int column, String name, OrcProto.Type.Kind stored, ColumnarKind kind, int scale,
        List<OrcField> children) implements ColumnarField {
    static final int DECIMAL256_BYTES = 32;
    private static final int NO_COLUMN = -1;
    private static final int UNSTATED_SCALE = 18;

    /** The record of a key and a value. It has no streams of its own. */
    static OrcField mapEntry(OrcFile file, List<OrcField> keyAndValue) {
        return new OrcField(file, NO_COLUMN, "entries", OrcProto.Type.Kind.STRUCT, ColumnarKind.RECORD, 0, keyAndValue);
    }

    static ColumnarKind kindOf(OrcProto.Type type) {
        return switch (type.getKind()) {
            // The library also answers BOOLEAN for a kind that it does not know.
            case BOOLEAN -> type.hasKind() ? ColumnarKind.BOOLEAN : ColumnarKind.UNSUPPORTED;
            case BYTE, SHORT, INT, LONG -> ColumnarKind.SIGNED;
            case FLOAT -> ColumnarKind.FLOAT;
            case DOUBLE -> ColumnarKind.DOUBLE;
            case STRING, VARCHAR, CHAR -> ColumnarKind.BYTES;
            case BINARY -> ColumnarKind.FIXED_BYTES;
            case DATE -> ColumnarKind.DAY;
            case TIMESTAMP, TIMESTAMP_INSTANT -> ColumnarKind.INSTANT;
            case DECIMAL -> ColumnarKind.BIG_ENDIAN_DECIMAL;
            case LIST, MAP -> ColumnarKind.LIST;
            case STRUCT -> ColumnarKind.RECORD;
            case UNION -> ColumnarKind.UNION;
            default -> ColumnarKind.UNSUPPORTED;
        };
    }

    /** Each value has a scale of its own; this is the one that all fit. Hive 0.11 states none for decimals. */
    static int scaleOf(OrcProto.Type type) {
        return switch (type.getKind()) {
            case TIMESTAMP, TIMESTAMP_INSTANT -> 9;
            case DECIMAL -> type.getPrecision() == 0 ? UNSTATED_SCALE : type.getScale();
            default -> 0;
        };
    }

    @Override
    public int size() {
        if (stored != OrcProto.Type.Kind.DECIMAL) {
            return kind == ColumnarKind.SIGNED ? integerBytes() : 0;
        }
        int precision = file.type(column).getPrecision();
        return precision == 0 ? OrcCursor.MAX_DECIMAL_DIGITS : precision;
    }

    @Override
    public Marking marking() {
        return stored == OrcProto.Type.Kind.MAP ? Marking.MAP : Marking.NONE;
    }

    /** ORC has no unsigned integers and no Decimal256. ClickHouse stores their bits in signed integers and in binary strings. */
    @Override
    public ColumnarField readAs(DataType type) {
        Shape shape = type.shape();
        if (kind == ColumnarKind.SIGNED && shape instanceof Shape.OfInteger && !shape.isSigned()
                && shape.widthBytes() == integerBytes()) {
            return new OrcField(file, column, name, stored, ColumnarKind.UNSIGNED, 0, children);
        }
        if (kind == ColumnarKind.FIXED_BYTES && type instanceof DecimalType && shape.widthBytes() == DECIMAL256_BYTES) {
            return new OrcField(file, column, name, stored, ColumnarKind.BIG_ENDIAN_DECIMAL, type.scale(), children);
        }
        return this;
    }

    int integerBytes() {
        return switch (stored) {
            case BYTE -> Byte.BYTES;
            case SHORT -> Short.BYTES;
            case INT, DATE -> Integer.BYTES;
            default -> Long.BYTES;
        };
    }

    @Override
    public FieldCursor open(List<FieldCursor> inner) {
        return file.openCursor(this);
    }
}
