package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.stream.IntStream;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.LogicalType;
import org.apache.parquet.format.MicroSeconds;
import org.apache.parquet.format.MilliSeconds;
import org.apache.parquet.format.NanoSeconds;
import org.apache.parquet.format.NullType;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.TimeType;
import org.apache.parquet.format.TimeUnit;
import org.apache.parquet.format.TimestampType;
import org.apache.parquet.format.Type;
import org.apache.parquet.format.UUIDType;
import org.jspecify.annotations.Nullable;

/** Chooses the Parquet types that ClickHouse writes. */
final class ParquetTypes {
    private final SchemaElement element;
    private final DataType type;
    private final FormatSettings settings;
    private final ValueWriter writer;

    private ParquetTypes(SchemaElement element, DataType type, FormatSettings settings) {
        this.element = element;
        this.type = type;
        this.settings = settings;
        this.writer = type.newWriter(settings);
    }

    static ParquetNode nodeOf(Field column, FormatSettings settings) {
        return node(column.name(), column.type().valueType(), 1, column.name(), settings);
    }

    /** @param depth the length of the field's path */
    private static ParquetNode node(String name, DataType type, int depth, String column, FormatSettings settings) {
        if (depth > ColumnarBytes.MAX_DEPTH) {
            throw ColumnarBytes.unsupported("Nesting deeper than " + ColumnarBytes.MAX_DEPTH + " in column " + column);
        }
        DataType plain = TypeTraits.plain(type);
        SchemaElement element = ParquetNode.named(name, type.isNullable() || plain instanceof NothingType);
        return switch (plain) {
            case ArrayType array ->
                ParquetNode.list(element, node("element", array.element(), depth + 2, column, settings));
            case MapType map -> ParquetNode.map(element, node("key", map.key(), depth + 2, column, settings),
                    node("value", map.value(), depth + 2, column, settings));
            case TupleType tuple when !tuple.elements().isEmpty() -> ParquetNode.struct(element,
                    IntStream.range(0, tuple.elements().size())
                            .mapToObj(i -> node(tuple.nameAt(i), tuple.elements().get(i), depth + 1, column, settings))
                            .toList());
            default -> ParquetNode.leaf(element, new ParquetTypes(element, plain, settings).describe());
        };
    }

    /** Fills in the element, and returns the writer of its values. */
    private ScalarBytes describe() {
        int width = type.shape().widthBytes();
        return switch (type) {
            case BoolType _ -> as(Type.BOOLEAN, null, writer::binary);
            case StringType _ -> string();
            case JsonType _ -> {
                element.setLogicalType(LogicalType.JSON(new org.apache.parquet.format.JsonType()));
                yield as(Type.BYTE_ARRAY, ConvertedType.JSON, writer::json);
            }
            case FixedStringType _ when !settings
                    .isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_FIXED_STRING_AS_FIXED_BYTE_ARRAY) ->
                string();
            case EnumType _ when settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_ENUM_AS_BYTE_ARRAY) ->
                as(Type.BYTE_ARRAY, ConvertedType.ENUM, writer::text);
            case DateType _ when width == Integer.BYTES
                    || !settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_DATE_AS_UINT16) ->
                as(Type.INT32, ConvertedType.DATE, ScalarBytes.integer(type, Integer.BYTES));
            case DateTimeType _ when !settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_DATETIME_AS_UINT32) ->
                timestamp(0);
            case DateTime64Type time -> timestamp(time.precision());
            case TimeOfDayType time -> timeOfDay(time.scale());
            case NothingType _ -> {
                element.setLogicalType(LogicalType.UNKNOWN(new NullType()));
                yield as(Type.INT32, null, writer::binary);
            }
            case UuidType _ -> {
                element.setLogicalType(LogicalType.UUID(new UUIDType()));
                yield as(Type.FIXED_LEN_BYTE_ARRAY, null, ScalarBytes.bigEndian(writer, Long.BYTES));
            }
            case DecimalType decimal -> {
                element.setPrecision(decimal.precision()).setScale(decimal.scale());
                yield as(Type.FIXED_LEN_BYTE_ARRAY, ConvertedType.DECIMAL, ScalarBytes.bigEndian(writer, width));
            }
            default -> byShape(width);
        };
    }

    private ScalarBytes byShape(int width) {
        return switch (type.shape()) {
            case Shape.OfInteger shape -> as(width == Long.BYTES ? Type.INT64 : Type.INT32,
                    ConvertedType.valueOf((shape.isSigned() ? "INT_" : "UINT_") + 8 * width),
                    ScalarBytes.integer(type, Math.max(Integer.BYTES, width)));
            case Shape.OfFloat _ -> as(width == Double.BYTES ? Type.DOUBLE : Type.FLOAT, null, writer::binary);
            case Shape.OfWideInteger _,Shape.OfFixedBytes _ -> as(Type.FIXED_LEN_BYTE_ARRAY, null, writer::binary);
            default -> throw new UserException(ErrorCode.UNKNOWN_TYPE,
                    "Type " + type.text() + " is not supported for Parquet output: column " + element.name);
        };
    }

    private ScalarBytes string() {
        return as(Type.BYTE_ARRAY,
                settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_STRING_AS_STRING) ? ConvertedType.UTF8 : null,
                writer::text);
    }

    private ScalarBytes timestamp(int precision) {
        if (precision <= 3) {
            return timestamp(TimeUnit.MILLIS(new MilliSeconds()), ConvertedType.TIMESTAMP_MILLIS, 3 - precision);
        }
        return precision <= 6
                ? timestamp(TimeUnit.MICROS(new MicroSeconds()), ConvertedType.TIMESTAMP_MICROS, 6 - precision)
                : timestamp(TimeUnit.NANOS(new NanoSeconds()), null, 9 - precision);
    }

    private ScalarBytes timestamp(TimeUnit unit, @Nullable ConvertedType converted, int moreDigits) {
        element.setLogicalType(LogicalType.TIMESTAMP(new TimestampType(true, unit)));
        return as(Type.INT64, converted, ScalarBytes.ticks(type, moreDigits));
    }

    /** Not in milliseconds: Parquet gives those 32 bits, too few for 999 hours. */
    private ScalarBytes timeOfDay(int scale) {
        TimeUnit unit = scale <= 6 ? TimeUnit.MICROS(new MicroSeconds()) : TimeUnit.NANOS(new NanoSeconds());
        element.setLogicalType(LogicalType.TIME(new TimeType(false, unit)));
        return as(Type.INT64, scale <= 6 ? ConvertedType.TIME_MICROS : null,
                ScalarBytes.ticks(type, (scale <= 6 ? 6 : 9) - scale));
    }

    private ScalarBytes as(Type physical, @Nullable ConvertedType converted, ScalarBytes bytes) {
        element.setType(physical).setConverted_type(converted);
        if (physical == Type.FIXED_LEN_BYTE_ARRAY) {
            element.setType_length(type.shape().widthBytes());
        }
        return bytes;
    }
}
