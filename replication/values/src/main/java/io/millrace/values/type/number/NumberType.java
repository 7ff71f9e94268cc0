package io.millrace.values.type.number;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.ValueCast;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Integers and floats in their own width. */
public enum NumberType implements DataType {
    UINT8("UInt8", 1, false, false), UINT16("UInt16", 2, false, false), UINT32("UInt32", 4, false, false),
    UINT64("UInt64",
            8, false, false),
    INT8("Int8", 1, true, false), INT16("Int16", 2, true, false), INT32("Int32", 4, true,
            false),
    INT64("Int64", 8, true,
            false),
    FLOAT32("Float32", 4, true, true), FLOAT64("Float64", 8, true, true);

    private final String text;
    private final int widthBytes;
    private final boolean signed;
    private final boolean floating;

    NumberType(String text, int widthBytes, boolean signed, boolean floating) {
        this.text = text;
        this.widthBytes = widthBytes;
        this.signed = signed;
        this.floating = floating;
    }

    @Override
    public String text() {
        return text;
    }

    public int widthBytes() {
        return widthBytes;
    }

    public boolean isSigned() {
        return signed;
    }

    public boolean isFloating() {
        return floating;
    }

    @Override
    public Shape shape() {
        return floating ? new Shape.OfFloat(widthBytes) : new Shape.OfInteger(widthBytes, signed);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return floating ? new FloatReader(context, to, this) : new IntegerReader(context, to, this);
    }

    @Override
    public boolean isWholeNumber() {
        return !floating;
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new NumberWriter(this, settings);
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        return NumberCasts.ofValue(from, this);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return NumberRules.isNumber(from) ? NumberCasts.of(from, this) : null;
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return NumberRules.common(types);
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    @Override
    public boolean isRightAligned() {
        return true;
    }

    public static List<TypeFamily> families() {
        return Stream.concat(Stream.of(values()).map(TypeFamily::of), Stream.of(
                TypeFamily.anyCase(parser -> integer(parser, INT8, UINT8), "TINYINT", "INT1", "BYTE"),
                TypeFamily.anyCase(parser -> integer(parser, INT16, UINT16), "SMALLINT", "INT2"),
                TypeFamily.anyCase(parser -> integer(parser, INT32, UINT32), "INT", "INTEGER", "MEDIUMINT", "INT4"),
                TypeFamily.anyCase(parser -> integer(parser, INT64, UINT64), "BIGINT"),
                TypeFamily.anyCase(parser -> integer(parser, UINT64, UINT64), "BIT"),
                TypeFamily.anyCase(parser -> integer(parser, UINT16, UINT16), "YEAR"),
                TypeFamily.anyCase(parser -> INT64, "SIGNED"),
                TypeFamily.anyCase(parser -> UINT64, "UNSIGNED"),
                TypeFamily.anyCase(parser -> withIgnoredDigits(parser, FLOAT32), "FLOAT", "REAL", "SINGLE"),
                TypeFamily.anyCase(parser -> {
                    parser.isNext("PRECISION");
                    return withIgnoredDigits(parser, FLOAT64);
                }, "DOUBLE"))).toList();
    }

    /** Other databases write the width that a number is shown with, {@code INT(11) UNSIGNED}. */
    private static DataType integer(DataTypeParser parser, DataType signed, DataType unsigned) {
        boolean isUnsigned = parser.isNext("UNSIGNED");
        parser.isNext("SIGNED");
        parser.withIgnoredLength(signed);
        isUnsigned |= parser.isNext("UNSIGNED");
        parser.isNext("SIGNED");
        return isUnsigned ? unsigned : signed;
    }

    private static DataType withIgnoredDigits(DataTypeParser parser, DataType type) {
        if (parser.peek('(')) {
            parser.open(type.text());
            parser.integer();
            if (parser.comma()) {
                parser.integer();
            }
            parser.close();
        }
        return type;
    }
}
