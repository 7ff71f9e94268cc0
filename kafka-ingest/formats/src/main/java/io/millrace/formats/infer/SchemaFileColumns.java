package io.millrace.formats.infer;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.formats.capnproto.schema.CapnStruct;
import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.formats.protobuf.schema.ProtoMessage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The columns of a Protobuf message or of a Cap'n Proto struct. One use, one thread. */
final class SchemaFileColumns {
    /** Named types can be used many times each, so a short schema can stand for a huge type. */
    private static final int MAX_NODES = 100_000;
    private static final int MAX_DEPTH = 100;

    private int nodeCount;

    private SchemaFileColumns() {}

    static List<Field> of(ProtoMessage message) {
        return new SchemaFileColumns().fields(message, 0);
    }

    static List<Field> of(CapnStruct struct) {
        return new SchemaFileColumns().fields(struct, 0);
    }

    private void count(String name, int depth) {
        if (depth > MAX_DEPTH || ++nodeCount > MAX_NODES) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The type of the field " + name + " contains itself, or has more than "
                            + MAX_DEPTH + " levels or " + MAX_NODES + " fields");
        }
    }

    /** A message without fields has nothing to store, and gives no column. */
    private List<Field> fields(ProtoMessage message, int depth) {
        return message.fields()
                .stream()
                .filter(field -> !field.kind().isMessage() || !field.message().fields().isEmpty())
                .map(field -> field(field, depth + 1))
                .toList();
    }

    private Field field(ProtoField field, int depth) {
        count(field.name(), depth);
        if (!field.kind().isMessage()) {
            return new Field(field.name(), field.isRepeated() ? new ArrayType(scalar(field)) : scalar(field));
        }
        List<Field> inner = fields(field.message(), depth);
        if (field.message().isMapEntry() && inner.size() == 2) {
            return new Field(field.name(), new MapType(inner.getFirst().type(), inner.getLast().type()));
        }
        // As in ClickHouse, a message with one field is replaced by that field.
        Field one = inner.size() == 1 ? new Field(field.name() + "_" + inner.getFirst().name(), inner.getFirst().type())
                : new Field(field.name(), tuple(inner));
        return field.isRepeated() ? new Field(one.name(), new ArrayType(one.type())) : one;
    }

    private static DataType scalar(ProtoField field) {
        return switch (field.kind()) {
            case INT32, SINT32, SFIXED32 -> NumberType.INT32;
            case INT64, SINT64, SFIXED64 -> NumberType.INT64;
            case UINT32, FIXED32 -> NumberType.UINT32;
            case UINT64, FIXED64 -> NumberType.UINT64;
            case BOOL -> NumberType.UINT8;
            case FLOAT -> NumberType.FLOAT32;
            case DOUBLE -> NumberType.FLOAT64;
            case STRING, BYTES, MESSAGE, GROUP -> StringType.STRING;
            case ENUM -> {
                Map<Integer, EnumType.Entry> byValue = new TreeMap<>();
                field.enumValues()
                        .forEach((name, value) -> byValue.putIfAbsent(value, new EnumType.Entry(name, value)));
                yield enumeration(List.copyOf(byValue.values()));
            }
        };
    }

    private static DataType enumeration(List<EnumType.Entry> entries) {
        if (entries.stream().anyMatch(entry -> entry.value() != (short) entry.value())) {
            return NumberType.INT32;
        }
        return new EnumType(entries.stream().allMatch(entry -> entry.value() == (byte) entry.value()) ? 1 : 2, entries);
    }

    private static DataType tuple(List<Field> fields) {
        return new TupleType(fields.stream().map(Field::type).toList(), fields.stream().map(Field::name).toList());
    }

    private List<Field> fields(CapnStruct struct, int depth) {
        return struct.fields()
                .stream()
                .map(field -> new Field(field.name(), type(field.name(), field.type(), depth + 1)))
                .toList();
    }

    private DataType type(String name, CapnType type, int depth) {
        count(name, depth);
        return switch (type.kind()) {
            case BOOL -> NumberType.UINT8;
            case SIGNED, UNSIGNED, FLOAT -> DataTypes.parse(type.name());
            case TEXT, DATA -> StringType.STRING;
            case ENUM -> enumeration(IntStream.range(0, type.enumerants().size())
                    .mapToObj(i -> new EnumType.Entry(type.enumerants().get(i), i))
                    .toList());
            case LIST -> new ArrayType(type(name, type.element(), depth + 1));
            case STRUCT, GROUP -> struct(name, type.resolveStruct(), depth);
            case VOID, OPAQUE -> throw new UserException(ErrorCode.CAPN_PROTO_BAD_TYPE,
                    "The field " + name + " has the type " + type.name() + ", which no column can have");
        };
    }

    /** A union of Void and one other type is Nullable. */
    private DataType struct(String name, CapnStruct struct, int depth) {
        if (struct.fields().stream().allMatch(field -> field.tag() == CapnField.NO_TAG)) {
            return tuple(fields(struct, depth));
        }
        CapnField value = struct.optionalValue();
        DataType only = value == null ? null : type(name, value.type(), depth + 1);
        if (only == null || !only.canBeNullable()) {
            throw new UserException(ErrorCode.CAPN_PROTO_BAD_TYPE,
                    "The field " + name + " is a union, but not of Void and a plain type");
        }
        return new NullableType(only);
    }
}
