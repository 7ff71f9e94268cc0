package io.millrace.values.type.dynamic;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.geo.GeoKind;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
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
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** ClickHouse's binary encoding of types: a byte for the family, then the parameters. Durable. */
final class TypeCodes {
    static final int NOTHING = 0x00;
    static final int ARRAY = 0x1E;
    static final int NULLABLE = 0x23;
    private static final int ZONED_TIME = 0x12;
    private static final int TIME64 = 0x13;
    private static final int ZONED_TIME64 = 0x14;
    private static final int FIXED_STRING = 0x16;
    private static final int ENUM8 = 0x17;
    private static final int ENUM16 = 0x18;
    private static final int DECIMAL32 = 0x19;
    private static final int DECIMAL64 = 0x1A;
    private static final int DECIMAL128 = 0x1B;
    private static final int DECIMAL256 = 0x1C;
    private static final int TUPLE = 0x1F;
    private static final int NAMED_TUPLE = 0x20;
    private static final int LOW_CARDINALITY = 0x26;
    private static final int MAP = 0x27;
    private static final int VARIANT = 0x2A;
    private static final int DYNAMIC = 0x2B;
    private static final int ALIAS = 0x2C;
    private static final int JSON = 0x30;
    private static final int TIME_OF_DAY = 0x32;
    private static final int TIME_OF_DAY64 = 0x34;
    private static final int JSON_VERSION = 0;
    private static final Map<Integer, DataType> PLAIN_TYPES = Map.ofEntries(Map.entry(NOTHING, NothingType.NOTHING),
            Map.entry(0x01, NumberType.UINT8), Map.entry(0x02, NumberType.UINT16), Map.entry(0x03, NumberType.UINT32),
            Map.entry(0x04, NumberType.UINT64), Map.entry(0x05, WideIntegerType.UINT128),
            Map.entry(0x06, WideIntegerType.UINT256), Map.entry(0x07, NumberType.INT8),
            Map.entry(0x08, NumberType.INT16), Map.entry(0x09, NumberType.INT32), Map.entry(0x0A, NumberType.INT64),
            Map.entry(0x0B, WideIntegerType.INT128), Map.entry(0x0C, WideIntegerType.INT256),
            Map.entry(0x0D, NumberType.FLOAT32), Map.entry(0x0E, NumberType.FLOAT64), Map.entry(0x0F, DateType.DATE),
            Map.entry(0x10, DateType.DATE32), Map.entry(0x11, new DateTimeType(null)),
            Map.entry(0x15, StringType.STRING), Map.entry(0x1D, UuidType.UUID), Map.entry(0x28, IpType.IPV4),
            Map.entry(0x29, IpType.IPV6), Map.entry(0x2D, BoolType.BOOL), Map.entry(TIME_OF_DAY, TimeOfDayType.TIME));
    private static final Map<DataType, Integer> PLAIN_CODES = PLAIN_TYPES.keySet()
            .stream()
            .collect(Collectors.toMap(PLAIN_TYPES::get, code -> code));

    private TypeCodes() {}

    /** @throws UserException ILLEGAL_TYPE_OF_ARGUMENT (43) for a type that Dynamic and JSON cannot hold */
    static DataType requireCode(DataType type) {
        of(type);
        return type;
    }

    static byte[] of(DataType type) {
        ByteSink out = new ByteSink(16);
        write(type, out);
        return out.copyBytes();
    }

    static void write(DataType type, ByteSink out) {
        switch (type) {
            case DateTimeType(ZoneId zone) when zone != null -> {
                out.put(ZONED_TIME);
                putText(zone.getId(), out);
            }
            case DateTime64Type(int precision, ZoneId zone) -> {
                out.put(zone == null ? TIME64 : ZONED_TIME64);
                out.put(precision);
                if (zone != null) {
                    putText(zone.getId(), out);
                }
            }
            case TimeOfDayType time when time.isWide() -> {
                out.put(TIME_OF_DAY64);
                out.put(time.scale());
            }
            case FixedStringType fixed -> {
                out.put(FIXED_STRING);
                out.putVarint(fixed.lengthBytes());
            }
            case DecimalType decimal -> {
                out.put(DECIMAL32 + Integer.numberOfTrailingZeros(decimal.widthBytes() / 4));
                out.put(decimal.precision());
                out.put(decimal.scale());
            }
            case DynamicType dynamic -> {
                out.put(DYNAMIC);
                out.put(dynamic.maxTypes());
            }
            case VariantType variant -> {
                out.put(VARIANT);
                out.putVarint(variant.members().size());
                variant.members().forEach(member -> write(member, out));
            }
            case MapType map -> {
                writeAround(MAP, map.key(), out);
                write(map.value(), out);
            }
            case ArrayType array when !array.alias().isEmpty() -> writeAlias(type, out);
            case TupleType tuple when !tuple.alias().isEmpty() -> writeAlias(type, out);
            case ArrayType array -> writeAround(ARRAY, array.element(), out);
            case NullableType nullable -> writeAround(NULLABLE, nullable.inner(), out);
            case LowCardinalityType low -> writeAround(LOW_CARDINALITY, low.inner(), out);
            case EnumType names -> writeEnum(names, out);
            case TupleType tuple when !tuple.elements().isEmpty() -> writeTuple(tuple, out);
            case JsonType json -> writeJson(json, out);
            default -> {
                Integer code = PLAIN_CODES.get(type);
                if (code == null) {
                    throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                            "Type " + type.text() + " is not supported inside Dynamic, Variant or JSON");
                }
                out.put(code);
            }
        }
    }

    private static void writeAlias(DataType type, ByteSink out) {
        out.put(ALIAS);
        putText(type.text(), out);
    }

    private static void writeAround(int code, DataType inner, ByteSink out) {
        out.put(code);
        write(inner, out);
    }

    private static void writeEnum(EnumType type, ByteSink out) {
        out.put(type.widthBytes() == 1 ? ENUM8 : ENUM16);
        out.putVarint(type.entries().size());
        for (EnumType.Entry entry : type.entries()) {
            putText(entry.name(), out);
            out.putLittleEndian(entry.value(), type.widthBytes());
        }
    }

    private static void writeTuple(TupleType type, ByteSink out) {
        out.put(type.hasNames() ? NAMED_TUPLE : TUPLE);
        out.putVarint(type.elements().size());
        for (int i = 0; i < type.elements().size(); i++) {
            if (type.hasNames()) {
                putText(type.nameAt(i), out);
            }
            write(type.elements().get(i), out);
        }
    }

    private static void writeJson(JsonType type, ByteSink out) {
        out.put(JSON);
        out.put(JSON_VERSION);
        out.putVarint(type.maxPaths());
        out.put(type.dynamic().maxTypes());
        out.putVarint(type.typedPaths().size());
        for (TypedPath path : type.typedPaths()) {
            putText(path.name(), out);
            write(path.type(), out);
        }
        putTexts(type.skipped.names, out);
        putTexts(type.skipped.regexps, out);
    }

    private static void putTexts(List<String> texts, ByteSink out) {
        out.putVarint(texts.size());
        for (String text : texts) {
            putText(text, out);
        }
    }

    private static void putText(String text, ByteSink out) {
        int start = out.beginSized();
        out.put(text);
        out.endSized(start);
    }

    static DataType read(BinaryCursor in, int depth) {
        in.checkDepth(depth);
        try {
            int code = in.readByte();
            DataType type = read(code, in, depth + 1);
            if (in.isForDynamic && isOnlyDeclared(code)) {
                throw in.incorrect(
                        "A Dynamic value cannot hold the type " + type.text() + ". Use a Variant or a typed path");
            }
            return type;
        } catch (UserException | IllegalArgumentException | DateTimeException e) {
            throw in.incorrect("Invalid type of a Dynamic value: " + e.getMessage());
        }
    }

    /** Older format levels have Dynamic but not these types, and no definition tells which types a Dynamic column will get. */
    private static boolean isOnlyDeclared(int code) {
        return code == VARIANT || code == ALIAS || code == TIME_OF_DAY || code == TIME_OF_DAY64;
    }

    private static DataType read(int code, BinaryCursor in, int depth) {
        return switch (code) {
            case ZONED_TIME -> new DateTimeType(ZoneId.of(in.readText()));
            case TIME64 -> new DateTime64Type(in.readByte(), null);
            case ZONED_TIME64 -> new DateTime64Type(in.readByte(), ZoneId.of(in.readText()));
            case TIME_OF_DAY64 -> TimeOfDayType.time64(in.readByte());
            case FIXED_STRING -> new FixedStringType(in.readVarint());
            case ENUM8, ENUM16 -> {
                int width = code == ENUM8 ? 1 : 2;
                yield new EnumType(width, in.readList(() -> new EnumType.Entry(in.readText(), in.readSigned(width))));
            }
            case DECIMAL32, DECIMAL64, DECIMAL128, DECIMAL256 -> new DecimalType(in.readByte(), in.readByte());
            case ARRAY -> new ArrayType(read(in, depth));
            case NULLABLE -> new NullableType(read(in, depth));
            case LOW_CARDINALITY -> new LowCardinalityType(read(in, depth));
            case MAP -> new MapType(read(in, depth), read(in, depth));
            case TUPLE, NAMED_TUPLE -> readTuple(code == NAMED_TUPLE, in, depth);
            case VARIANT -> new VariantType(in.readList(() -> read(in, depth)));
            case ALIAS -> {
                String name = in.readText();
                yield Stream.of(GeoKind.values())
                        .map(GeoKind::type)
                        .filter(type -> type.text().equals(name))
                        .findFirst()
                        .orElseThrow(() -> in.incorrect("Unknown type " + name + " of a Dynamic value"));
            }
            case DYNAMIC -> new DynamicType(in.readByte());
            case JSON -> readJson(in, depth);
            default -> {
                DataType plain = PLAIN_TYPES.get(code);
                if (plain == null) {
                    throw in.incorrect("The type code " + code + " of a Dynamic value is not supported");
                }
                yield plain;
            }
        };
    }

    private static DataType readTuple(boolean hasNames, BinaryCursor in, int depth) {
        List<String> names = new ArrayList<>();
        List<DataType> elements = in.readList(() -> {
            if (hasNames) {
                names.add(in.readText());
            }
            return read(in, depth);
        });
        if (elements.isEmpty()) {
            // Its values have no bytes, so nothing would bound the length of an array of them.
            throw in.incorrect("Type Tuple() is not supported inside Dynamic, Variant or JSON");
        }
        return new TupleType(elements, names);
    }

    private static DataType readJson(BinaryCursor in, int depth) {
        int version = in.readByte();
        if (version != JSON_VERSION) {
            throw in.incorrect("Unknown version " + version + " of the JSON type");
        }
        return new JsonType(in.readVarint(), new DynamicType(in.readByte()),
                in.readList(() -> new TypedPath(in.readText(), read(in, depth))),
                new SkippedPaths(in.readList(in::readText), in.readList(in::readText)));
    }
}
