package io.millrace.values.type.decimal;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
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
import io.millrace.values.type.number.NumberRules;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** value · 10^scale as a signed integer of 4, 8, 16 or 32 bytes, by precision (≤ 9, 18, 38, 76). */
public record DecimalType(int precision, int scale) implements DataType {
    public DecimalType {
        if (precision < 1 || precision > 76 || scale < 0 || scale > precision) {
            throw new IllegalArgumentException("Decimal(" + precision + ", " + scale + ") is out of range");
        }
    }

    public int widthBytes() {
        return precision <= 9 ? 4 : precision <= 18 ? 8 : precision <= 38 ? 16 : 32;
    }

    /** The greatest precision of its width. */
    public int maxPrecision() {
        return precision <= 9 ? 9 : precision <= 18 ? 18 : precision <= 38 ? 38 : 76;
    }

    @Override
    public String text() {
        return "Decimal(" + precision + ", " + scale + ")";
    }

    @Override
    public Shape shape() {
        return widthBytes() <= 8 ? new Shape.OfInteger(widthBytes(), true)
                : new Shape.OfWideInteger(widthBytes(), true);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new DecimalReader(context, to, this);
    }

    @Override
    public int partitionTag() {
        return switch (widthBytes()) {
            case 4 -> 19;
            case 8 -> 20;
            case 16 -> 21;
            default -> 23;
        };
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new DecimalWriter(this, settings);
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        return DecimalCasts.ofValue(from, this);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return DecimalCasts.of(from, this);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return DecimalCasts.of(this, to);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(t -> t instanceof DecimalType || NumberRules.isNumber(t))
                ? DecimalCasts.common(types)
                : null;
    }

    @Override
    public boolean isRightAligned() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.anyCase(DecimalType::decimal, "Decimal", "NUMERIC", "DEC", "FIXED"),
                TypeFamily.anyCase(parser -> decimalOf(parser, 9), "Decimal32"),
                TypeFamily.anyCase(parser -> decimalOf(parser, 18), "Decimal64"),
                TypeFamily.anyCase(parser -> decimalOf(parser, 38), "Decimal128"),
                TypeFamily.anyCase(parser -> decimalOf(parser, 76), "Decimal256"));
    }

    private static DataType decimal(DataTypeParser parser) {
        int precision = 10;
        int scale = 0;
        if (parser.peek('(')) {
            parser.open("Decimal");
            precision = parser.integer();
            if (parser.comma()) {
                scale = parser.integer();
            }
            parser.close();
        }
        return checkedDecimal(precision, scale);
    }

    private static DataType decimalOf(DataTypeParser parser, int precision) {
        parser.open("Decimal");
        int scale = parser.integer();
        parser.close();
        return checkedDecimal(precision, scale);
    }

    private static DataType checkedDecimal(int precision, int scale) {
        if (precision < 1 || precision > 76) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Wrong precision: it must be between 1 and 76, got "
                            + precision);
        }
        if (scale < 0 || scale > precision) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Negative scales and scales larger than precision are not supported, got scale " + scale
                            + " with precision " + precision);
        }
        return new DecimalType(precision, scale);
    }
}
