package io.millrace.lake.schema;

import io.millrace.lake.api.LakeDescription;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/** The Iceberg type that holds every value of one of ours, or why there is none. */
public final class LakeTypes {
    static final int MICRO_DIGITS = 6;
    private static final int MAX_DECIMAL_DIGITS = 38;
    private static final int MAX_DEPTH = 30;

    private final String column;
    private final boolean isBinary;
    private final IntSupplier ids;

    private LakeTypes(String column, boolean isBinary, IntSupplier ids) {
        this.column = column;
        this.isBinary = isBinary;
        this.ids = ids;
    }

    /** For a new table. Iceberg gives the fields their final ids. */
    public static org.apache.iceberg.Schema schemaOf(LakeDescription table) {
        return schemaOf(table.columns(), column -> isBinary(column, table));
    }

    /** As for a table without binary columns. */
    public static org.apache.iceberg.Schema schemaOf(Schema columns) {
        return schemaOf(columns, _ -> false);
    }

    /** Whether the column's strings have the type binary in Iceberg, which takes any bytes. */
    public static boolean isBinary(Field column, LakeDescription table) {
        return table.binaryColumns().contains(column.name()) && ValueChecks.hasOnlyStrings(column.type());
    }

    private static org.apache.iceberg.Schema schemaOf(Schema columns, Predicate<Field> isBinary) {
        AtomicInteger lastId = new AtomicInteger();
        List<Types.NestedField> fields = columns.fields()
                .stream()
                .map(each -> new LakeTypes(each.name(), isBinary.test(each), lastId::incrementAndGet).field(each.name(),
                        each.type(), 0))
                .toList();
        try {
            org.apache.iceberg.Schema schema = new org.apache.iceberg.Schema(fields);
            TypeUtil.indexByLowerCaseName(schema.asStruct());
            return schema;
        } catch (ValidationException | IllegalArgumentException e) {
            throw new UserException(ErrorCode.DUPLICATE_COLUMN,
                    "Two columns would have the same name in Iceberg, where case does not count. " + e.getMessage(), e);
        }
    }

    /** Returns the type itself if Iceberg has one for it, and otherwise that of its text. */
    public static DataType orText(DataType type) {
        try {
            var _ = schemaOf(new Schema(List.of(new Field("column", type))));
            return type;
        } catch (UserException _) {
            return DataTypes.parse(
                    type.isNullable() || TypeTraits.plain(type) instanceof MixedType ? "Nullable(String)" : "String");
        }
    }

    /** @param plain neither Nullable nor LowCardinality, and without inner columns */
    static Type primitiveOf(DataType plain, String column) {
        return new LakeTypes(column, false, () -> 0).primitive(plain);
    }

    private Types.NestedField field(String name, DataType type, int depth) {
        int id = ids.getAsInt();
        Type inner = type(type, depth);
        return type.isNullable() ? Types.NestedField.optional(id, name, inner)
                : Types.NestedField.required(id, name, inner);
    }

    private Type type(DataType type, int depth) {
        if (depth > MAX_DEPTH) {
            throw refused(type, "It lies more than " + MAX_DEPTH + " levels deep. Store it as text, with toJSONString");
        }
        return switch (TypeTraits.plain(type)) {
            case ArrayType array -> {
                Types.NestedField element = field("element", array.element(), depth + 1);
                yield element.isOptional()
                        ? Types.ListType.ofOptional(element.fieldId(), element.type())
                        : Types.ListType.ofRequired(element.fieldId(), element.type());
            }
            case MapType map -> {
                Types.NestedField key = field("key", map.key(), depth + 1);
                Types.NestedField value = field("value", map.value(), depth + 1);
                if (!key.type().isPrimitiveType()) {
                    throw refused(map, "Its keys must be single values. Use an Array of Tuples");
                }
                yield value.isOptional()
                        ? Types.MapType.ofOptional(key.fieldId(), value.fieldId(), key.type(), value.type())
                        : Types.MapType.ofRequired(key.fieldId(), value.fieldId(), key.type(), value.type());
            }
            case TupleType tuple when !tuple.elements().isEmpty() -> Types.StructType.of(IntStream
                    .range(0, tuple.elements().size())
                    .mapToObj(i -> field(tuple.nameAt(i), tuple.elements().get(i), depth + 1))
                    .toList());
            case DataType plain -> primitive(plain);
        };
    }

    private Type primitive(DataType type) {
        return switch (type) {
            case BoolType _ -> Types.BooleanType.get();
            case NumberType number -> switch (number) {
                case INT8, INT16, INT32, UINT8, UINT16 -> Types.IntegerType.get();
                case UINT32, INT64 -> Types.LongType.get();
                case UINT64 -> Types.DecimalType.of(20, 0);
                case FLOAT32 -> Types.FloatType.get();
                case FLOAT64 -> Types.DoubleType.get();
            };
            case DecimalType decimal when decimal.precision() <= MAX_DECIMAL_DIGITS ->
                Types.DecimalType.of(decimal.precision(), decimal.scale());
            case DecimalType _,WideIntegerType _ -> throw refused(type,
                    "Its numbers have at most 38 digits. Use String, or Decimal(38, " + Math.min(type.scale(), 38)
                            + ") if the values fit");
            case DateType _ -> Types.DateType.get();
            case DateTimeType _ -> Types.TimestampType.withZone();
            case DateTime64Type time when time.precision() <= MICRO_DIGITS -> Types.TimestampType.withZone();
            case DateTime64Type _ -> throw refused(type,
                    "Its times have microseconds. Use DateTime64(6), or Int64 with toUnixTimestamp64Nano");
            case TimeOfDayType time when time.scale() <= MICRO_DIGITS -> Types.TimeType.get();
            case TimeOfDayType _ -> throw refused(type, "Its times have microseconds. Use Time64(6)");
            case StringType _ when isBinary -> Types.BinaryType.get();
            case StringType _,EnumType _,IpType _,JsonType _ -> Types.StringType.get();
            case FixedStringType fixed -> Types.FixedType.ofLength(fixed.lengthBytes());
            case UuidType _ -> Types.UUIDType.get();
            case MixedType _ -> throw refused(type, "Use a column for each type, or String with toString");
            default -> throw refused(type, "Store a value of another type");
        };
    }

    private UserException refused(DataType type, String remedy) {
        return new UserException(ErrorCode.ILLEGAL_COLUMN,
                "Column " + column + ": Iceberg has no type for " + type.text() + ". " + remedy);
    }
}
