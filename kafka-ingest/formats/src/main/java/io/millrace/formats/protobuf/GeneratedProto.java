package io.millrace.formats.protobuf;

import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes a .proto file for columns, with the field numbers and types that ClickHouse chooses. */
final class GeneratedProto {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
    /** Bounds the depth of messages made for dotted names. */
    private static final int MAX_GROUPED_CHARS = 400;

    /** A field of a message: a column, or the columns whose names begin with its name and a dot. */
    record Member(String name, @Nullable DataType type, List<Field> group) {}

    private final StringBuilder body = new StringBuilder();
    private int typeCount;

    private GeneratedProto() {}

    static String of(Schema columns) {
        return "syntax = \"proto3\";\n" + message("Message", columns.fields());
    }

    private static String message(String name, List<Field> columns) {
        GeneratedProto message = new GeneratedProto();
        int number = 0;
        for (Member member : members(columns)) {
            DataType type = member.type();
            message.field(type == null ? message.nested(member.group()) : message.labelledType(type), member.name(),
                    ++number);
        }
        return "message " + name + " {\n" + message.body.toString().indent(2) + "}\n";
    }

    /** In the order of their numbers. */
    static List<Member> members(List<Field> columns) {
        List<Member> members = new ArrayList<>();
        SequencedMap<String, List<Field>> groups = new LinkedHashMap<>();
        for (Field column : columns) {
            int dot = column.name().indexOf('.');
            if (dot <= 0 || column.name().endsWith(".") || column.name().length() > MAX_GROUPED_CHARS) {
                members.add(new Member(column.name(), column.type(), List.of()));
            } else {
                groups.computeIfAbsent(column.name().substring(0, dot), _ -> new ArrayList<>())
                        .add(new Field(column.name().substring(dot + 1), column.type()));
            }
        }
        // ClickHouse may order three or more groups differently. Following it would swap columns in messages that are already written.
        groups.reversed().forEach((name, group) -> members.add(new Member(name, null, group)));
        return members;
    }

    static List<Field> elements(TupleType tuple) {
        return IntStream.range(0, tuple.elements().size())
                .mapToObj(i -> new Field((tuple.hasNames() ? "" : "e") + tuple.nameAt(i), tuple.elements().get(i)))
                .toList();
    }

    private void field(String type, String name, int number) {
        body.append(type + " " + checked(name) + " = " + number + ";\n");
    }

    static String checked(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new UserException(ErrorCode.CANNOT_PARSE_PROTOBUF_SCHEMA, "Cannot generate a Protobuf schema: '"
                    + name + "' is not a valid name there. Rename it, or set format_schema");
        }
        return name;
    }

    private String labelledType(DataType type) {
        if (type instanceof MapType map) {
            String key = mapKey(singleType(map.key()));
            return key != null ? "map<" + key + ", " + singleType(map.value()) + ">"
                    : "repeated " + nested(List.of(new Field("key", map.key()), new Field("value", map.value())));
        }
        return type instanceof ArrayType array ? "repeated " + singleType(array.element()) : singleType(type);
    }

    private String singleType(DataType declared) {
        DataType type = TypeTraits.plain(declared);
        return switch (type) {
            case ArrayType _,MapType _ -> nested(List.of(new Field("values", type)));
            case TupleType tuple -> nested(elements(tuple));
            case EnumType values -> enumeration(values);
            default -> scalar(type);
        };
    }

    /** As the key of a map; null if a map cannot have such keys. */
    static @Nullable String mapKey(String type) {
        return type.matches("u?int\\d+|bool|bytes") ? type.replace("bytes", "string") : null;
    }

    static String scalar(DataType type) {
        return switch (type) {
            case BoolType _ -> "bool";
            case DecimalType _ -> "bytes";
            case TimeOfDayType _ -> "string";
            case DateTime64Type _ -> "uint64";
            default -> ofShape(type.shape());
        };
    }

    private static String ofShape(Shape shape) {
        boolean isLong = shape.widthBytes() == Long.BYTES;
        if (shape instanceof Shape.OfInteger) {
            return (shape.isSigned() ? "int" : "uint") + (isLong ? "64" : "32");
        }
        return shape instanceof Shape.OfFloat ? isLong ? "double" : "float" : "bytes";
    }

    private String nested(List<Field> fields) {
        String name = "Nested" + ++typeCount;
        body.append(message(name, fields));
        return name;
    }

    /** Inside a message of its own, because the values of sibling enums must have different names. */
    private String enumeration(EnumType type) {
        String name = "Nested" + ++typeCount;
        body.append("message " + name + " { enum Values {");
        for (int i = 0; i < type.entries().size(); i++) {
            body.append(" " + checked(type.entries().get(i).name()) + " = " + i + ";");
        }
        body.append(" } }\n");
        return name + ".Values";
    }
}
