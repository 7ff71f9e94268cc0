package io.millrace.lake.schema;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.Cells;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.DateType;
import org.apache.parquet.format.LogicalType;
import org.apache.parquet.format.MicroSeconds;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.TimeType;
import org.apache.parquet.format.TimeUnit;
import org.apache.parquet.format.TimestampType;
import org.apache.parquet.format.UUIDType;

/** Values in the bytes that Iceberg prescribes for Parquet. They must have passed {@link ValueChecks}. */
public final class LakeValues {
    private static final FormatSettings TEXT = FormatSettings.defaults(ZoneOffset.UTC)
            .with(FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES, "0")
            .with(FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_DENORMALS, "1");

    private LakeValues() {}

    /** For one thread. */
    static ScalarBytes writer(DataType plain, Type to) {
        return switch (to.typeId()) {
            case BOOLEAN -> ScalarBytes.integer(plain, 1);
            case INTEGER, DATE -> ScalarBytes.integer(plain, Integer.BYTES);
            case LONG -> ScalarBytes.integer(plain, Long.BYTES);
            case FLOAT -> (column, row, out) -> out
                    .putLittleEndian(Float.floatToIntBits(((FloatColumn) column).valueAt(row)), Float.BYTES);
            case DOUBLE -> (column, row, out) -> out.putLittleEndian(Double.doubleToLongBits(
                    column instanceof FloatColumn floats ? floats.valueAt(row) : ((DoubleColumn) column).valueAt(row)),
                    Double.BYTES);
            case TIME, TIMESTAMP -> ScalarBytes.ticks(plain, LakeTypes.MICRO_DIGITS - digitsOf(plain));
            case DECIMAL -> decimal(plain, ((Types.DecimalType) to).precision());
            case UUID -> ScalarBytes.bigEndian(plain.newWriter(TEXT), Long.BYTES);
            default -> switch (plain) {
                case StringType _ -> (column, row, out) -> {
                    StringColumn strings = (StringColumn) column;
                    out.put(strings.bytes(), strings.startAt(row), strings.lengthAt(row));
                };
                case FixedStringType _ -> plain.newWriter(TEXT)::binary;
                case JsonType _ -> plain.newWriter(TEXT)::json;
                default -> plain.newWriter(TEXT)::text;
            };
        };
    }

    /** Of a time, after the point. */
    static int digitsOf(DataType time) {
        return time instanceof DateTime64Type fine ? fine.precision() : time.scale();
    }

    private static ScalarBytes decimal(DataType plain, int precision) {
        if (precision <= 18) {
            return ScalarBytes.integer(plain, precision <= 9 ? Integer.BYTES : Long.BYTES);
        }
        int highBytes = TypeUtil.decimalRequiredBytes(precision) - Long.BYTES;
        boolean isSigned = plain.shape().isSigned();
        return (column, row, out) -> {
            long low = column instanceof FixedBytesColumn wide ? wide.wordAt(row, 0)
                    : Cells.integer(column, row, isSigned);
            long high = column instanceof FixedBytesColumn wide ? wide.wordAt(row, 1) : isSigned ? low >> 63 : 0;
            out.putLittleEndian(Long.reverseBytes(high) >>> 8 * (Long.BYTES - highBytes), highBytes);
            out.putLittleEndian(Long.reverseBytes(low), Long.BYTES);
        };
    }

    static SchemaElement describe(SchemaElement element, Type type) {
        TimeUnit micros = TimeUnit.MICROS(new MicroSeconds());
        element.setType(physicalOf(type));
        return switch (type) {
            case Types.DateType _ ->
                element.setConverted_type(ConvertedType.DATE).setLogicalType(LogicalType.DATE(new DateType()));
            case Types.TimeType _ -> element.setConverted_type(ConvertedType.TIME_MICROS)
                    .setLogicalType(LogicalType.TIME(new TimeType(false, micros)));
            case Types.TimestampType time -> element.setConverted_type(ConvertedType.TIMESTAMP_MICROS)
                    .setLogicalType(LogicalType.TIMESTAMP(new TimestampType(time.shouldAdjustToUTC(), micros)));
            case Types.StringType _ -> element.setConverted_type(ConvertedType.UTF8)
                    .setLogicalType(LogicalType.STRING(new org.apache.parquet.format.StringType()));
            case Types.UUIDType _ -> element.setType_length(16).setLogicalType(LogicalType.UUID(new UUIDType()));
            case Types.FixedType fixed -> element.setType_length(fixed.length());
            case Types.DecimalType decimal -> {
                if (decimal.precision() > 18) {
                    element.setType_length(TypeUtil.decimalRequiredBytes(decimal.precision()));
                }
                yield element.setConverted_type(ConvertedType.DECIMAL)
                        .setPrecision(decimal.precision())
                        .setScale(decimal.scale())
                        .setLogicalType(LogicalType
                                .DECIMAL(new org.apache.parquet.format.DecimalType(decimal.scale(),
                                        decimal.precision())));
            }
            default -> element;
        };
    }

    private static org.apache.parquet.format.Type physicalOf(Type type) {
        return org.apache.parquet.format.Type.valueOf(switch (type.typeId()) {
            case BOOLEAN, FLOAT, DOUBLE -> type.typeId().name();
            case INTEGER, DATE -> "INT32";
            case LONG, TIME, TIMESTAMP -> "INT64";
            case STRING, BINARY -> "BYTE_ARRAY";
            case DECIMAL -> {
                int precision = ((Types.DecimalType) type).precision();
                yield precision <= 9 ? "INT32" : precision <= 18 ? "INT64" : "FIXED_LEN_BYTE_ARRAY";
            }
            default -> "FIXED_LEN_BYTE_ARRAY";
        });
    }

    /** A value of 4 or 8 bytes, at the start of the array. */
    public static long integerOf(byte[] parquet, int length) {
        long value = parquet[length - 1];
        for (int i = length - 2; i >= 0; i--) {
            value = value << 8 | parquet[i] & 0xFF;
        }
        return value;
    }

    /** A decimal without its point. */
    public static BigInteger unscaledOf(Types.DecimalType type, byte[] parquet, int length) {
        return type.precision() <= 18 ? BigInteger.valueOf(integerOf(parquet, length))
                : new BigInteger(parquet, 0, length);
    }

    /** As Iceberg stores a single value. That differs from Parquet's bytes only for decimals. */
    public static ByteBuffer singleValue(Type type, byte[] parquet) {
        return ByteBuffer.wrap(type instanceof Types.DecimalType decimal
                ? unscaledOf(decimal, parquet, parquet.length).toByteArray()
                : parquet);
    }
}
