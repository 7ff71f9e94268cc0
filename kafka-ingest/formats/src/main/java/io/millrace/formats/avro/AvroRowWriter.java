package io.millrace.formats.avro;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes the Avro schema that ClickHouse makes for some columns, and writes their rows. Owned by one thread. */
public final class AvroRowWriter {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.]+");

    private interface Put {
        void put(Column column, int row, ByteSink out);
    }

    /** @param json the Avro type, with single quotes. No name contains one */
    private record Mapping(String json, Put plain) {
        void write(Column column, int row, ByteSink out) {
            if (column instanceof ConstColumn constant) {
                plain.put(constant.single(), 0, out);
            } else {
                plain.put(column, row, out);
            }
        }
    }

    private final FormatSettings settings;
    private final StringColumnPattern stringColumns;
    private final ByteSink scratch = new ByteSink(64);
    private final List<Mapping> fields;
    private final String schemaText;
    /** Makes the names of types unique. */
    private int typeCount;

    /** @throws UserException a name or a type that Avro cannot have */
    public AvroRowWriter(Schema schema, FormatSettings settings) {
        this.settings = settings;
        this.stringColumns = new StringColumnPattern(settings);
        this.fields = schema.fields().stream().map(field -> map(field.type(), field.name())).toList();
        this.schemaText = recordJson("row", schema.names(), fields).replace('\'',
                '"');
    }

    public String schemaText() {
        return schemaText;
    }

    public void write(Block block, int row, ByteSink out) {
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).write(block.column(i), row, out);
        }
    }

    static void putLong(long value, ByteSink out) {
        out.putVarint((value << 1) ^ (value >> 63));
    }

    static void putBytes(byte[] bytes, int from, int length, ByteSink out) {
        putLong(length, out);
        out.put(bytes, from, length);
    }

    private Mapping map(DataType type, String name) {
        typeCount++;
        return switch (type) {
            case LowCardinalityType low -> dictionary(map(low.inner(), name), low.isNullable());
            case NullableType nullable -> nullable(map(nullable.inner(), name));
            case ArrayType array -> array(map(array.element(), name));
            case MapType map -> entries(asText(map.key()), map(map.value(), name));
            case TupleType tuple -> tuple(tuple, name + "_" + typeCount);
            case NothingType _ -> new Mapping("'null'", (_, _, _) -> {});
            case BoolType _ ->
                new Mapping("'boolean'", (c, row, out) -> out.put(Cells.integer(c, row, false) == 0 ? 0 : 1));
            case StringType _ -> new Mapping(stringColumns.isFoundIn(name) ? "'string'" : "'bytes'", asText(type));
            case UuidType _ -> new Mapping(logical("string", "uuid"), asText(type));
            case EnumType symbols -> symbols(symbols);
            case DateType _ -> integer(logical("int", "date"), type);
            case DateTime64Type time when time.precision() == 3 -> integer(logical("long", "timestamp-millis"), type);
            case DateTime64Type time when time.precision() == 6 -> integer(logical("long", "timestamp-micros"), type);
            case DateTime64Type time -> decimal(type, 18, time.precision());
            case TimeOfDayType time when time.scale() <= 6 -> {
                long factor = Integers.powerOfTen(6 - time.scale());
                yield new Mapping(logical("long", "time-micros"),
                        (c, row, out) -> putLong(Cells.integer(c, row, true) * factor, out));
            }
            case DecimalType decimal -> decimal(type, decimal.precision(), decimal.scale());
            default -> byShape(type, name);
        };
    }

    private Mapping byShape(DataType type, String name) {
        boolean isLong = type.shape().widthBytes() == Long.BYTES;
        return switch (type.shape()) {
            case Shape.OfInteger _ -> integer(isLong ? "'long'" : "'int'", type);
            case Shape.OfFloat _ -> new Mapping(isLong ? "'double'" : "'float'", type.newWriter(settings)::binary);
            case Shape.OfWideInteger _ -> fixed(type, type.text().toLowerCase(Locale.ROOT));
            case Shape.OfFixedBytes _ -> fixed(type, type == IpType.IPV6 ? "ipv6_" : "fixed_");
            default -> throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Type " + type.text() + " is not supported for Avro output: column " + name);
        };
    }

    private static String logical(String type, String logicalType) {
        return "{'type':'" + type + "','logicalType':'" + logicalType + "'}";
    }

    private static Mapping integer(String json, DataType type) {
        boolean isSigned = type.shape().isSigned() || type.shape().widthBytes() == Integer.BYTES;
        return new Mapping(json, (c, row, out) -> putLong(Cells.integer(c, row, isSigned), out));
    }

    private Mapping fixed(DataType type, String prefix) {
        return new Mapping(
                "{'type':'fixed','name':'" + prefix + typeCount + "','size':" + type.shape().widthBytes() + "}",
                type.newWriter(settings)::binary);
    }

    private Put asText(DataType type) {
        ValueWriter writer = type.newWriter(settings);
        return (c, row, out) -> {
            scratch.clear();
            writer.text(c, row, scratch);
            putBytes(scratch.array(), 0, scratch.length(), out);
        };
    }

    private Mapping decimal(DataType type, int precision, int scale) {
        ValueWriter writer = type.newWriter(settings);
        return new Mapping(
                "{'type':'bytes','logicalType':'decimal','precision':" + precision + ",'scale':" + scale + "}",
                (c, row, out) -> {
                    scratch.clear();
                    writer.binary(c, row, scratch);
                    putLong(scratch.length(), out);
                    for (int i = scratch.length() - 1; i >= 0; i--) {
                        out.put(scratch.array()[i]);
                    }
                });
    }

    private Mapping symbols(EnumType type) {
        long[] values = type.entries().stream().mapToLong(EnumType.Entry::value).toArray();
        String symbols = type.entries().stream().map(entry -> quoted(entry.name())).collect(Collectors.joining(","));
        return new Mapping("{'type':'enum','name':'" + (type.widthBytes() == 1 ? "enum8_" : "enum16") + typeCount
                + "','symbols':[" + symbols + "]}", (c, row, out) -> {
                    long value = Cells.integer(c, row, true);
                    int index = Arrays.binarySearch(values, value);
                    if (index < 0) {
                        throw new UserException(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM,
                                "Unexpected value " + value + " in " + type.text());
                    }
                    putLong(index, out);
                });
    }

    private static Mapping dictionary(Mapping inner, boolean isNullable) {
        return new Mapping(inner.json(), (c, row, out) -> {
            if (c instanceof DictionaryColumn codes && !(isNullable && codes.isNull(row))) {
                inner.write(codes.dictionary(), codes.codeAt(row), out);
            } else {
                inner.write(c, row, out);
            }
        });
    }

    private static Mapping nullable(Mapping inner) {
        return inner.json().equals("'null'") ? inner : new Mapping("['null'," + inner.json() + "]", (c, row, out) -> {
            putLong(c.isNull(row) ? 0 : 1, out);
            if (!c.isNull(row)) {
                inner.write(ColumnShapes.withoutNulls(c), row, out);
            }
        });
    }

    private static Mapping array(Mapping element) {
        return new Mapping("{'type':'array','items':" + element.json() + "}", items(element::write));
    }

    private static Mapping entries(Put key, Mapping value) {
        return new Mapping("{'type':'map','values':" + value.json() + "}", items((c, row, out) -> {
            List<Column> pair = ((TupleColumn) c).elements();
            key.put(pair.getFirst(), row, out);
            value.write(pair.getLast(), row, out);
        }));
    }

    private static Put items(Put item) {
        return (c, row, out) -> {
            ArrayColumn array = (ArrayColumn) c;
            if (array.lengthAt(row) > 0) {
                putLong(array.lengthAt(row), out);
            }
            for (int i = array.startAt(row); i < array.endAt(row); i++) {
                item.put(array.elements(), i, out);
            }
            out.put(0);
        };
    }

    private Mapping tuple(TupleType type, String name) {
        List<String> names = IntStream.range(0, type.elements().size()).mapToObj(type::nameAt).toList();
        List<Mapping> elements = IntStream.range(0, names.size())
                .mapToObj(i -> map(type.elements().get(i), names.get(i)))
                .toList();
        return new Mapping(recordJson(name, names, elements), (c, row, out) -> {
            for (int i = 0; i < elements.size(); i++) {
                elements.get(i).write(((TupleColumn) c).elements().get(i), row, out);
            }
        });
    }

    private static String recordJson(String name, List<String> names, List<Mapping> types) {
        if (new HashSet<>(names).size() < names.size()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Avro needs a different name for each of " + names + ". Rename columns with AS");
        }
        return IntStream.range(0, names.size())
                .mapToObj(i -> "{'name':" + quoted(names.get(i)) + ",'type':" + types.get(i).json() + "}")
                .collect(Collectors.joining(",", "{'type':'record','name':" + quoted(name) + ",'fields':[", "]}"));
    }

    private static String quoted(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "'" + name + "' is not a valid name in Avro: use letters, digits and _."
                            + " Rename a column with AS, or cast an Enum to String");
        }
        return "'" + name + "'";
    }
}
