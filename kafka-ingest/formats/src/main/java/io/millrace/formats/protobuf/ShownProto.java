package io.millrace.formats.protobuf;

import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;

/**
 * The schema of {@link GeneratedProto} with ClickHouse's names and layout, for people. That class keeps its own names, because schema
 * registries have them and would refuse others as incompatible.
 */
public final class ShownProto {
    private static final int INDENT = 4;

    private final StringBuilder body = new StringBuilder();

    private ShownProto() {}

    public static String of(Schema columns, String messageName) {
        return "syntax = \"proto3\";\n\n" + message(GeneratedProto.checked(messageName), columns.fields());
    }

    private static String message(String name, List<Field> columns) {
        ShownProto message = new ShownProto();
        int number = 0;
        for (GeneratedProto.Member member : GeneratedProto.members(columns)) {
            String field = GeneratedProto.checked(member.name());
            DataType type = member.type();
            String declared = type == null ? message.nested(field, member.group()) : message.labelledType(field, type);
            message.body.append(declared + " " + Character.toLowerCase(field.charAt(0)) + field.substring(1) + " = "
                    + ++number + ";\n");
        }
        return block("message " + name, message.body);
    }

    private static String block(String head, StringBuilder body) {
        return head + "\n{\n" + body.toString().indent(INDENT) + "}\n";
    }

    private static String typeName(String field) {
        return Character.toUpperCase(field.charAt(0)) + field.substring(1);
    }

    private String labelledType(String field, DataType type) {
        if (type instanceof MapType map) {
            String key = GeneratedProto.mapKey(new ShownProto().singleType(field, map.key()));
            return key != null ? "map<" + key + ", " + singleType(field + "Value", map.value()) + ">"
                    : "repeated "
                            + nested(field, List.of(new Field("key", map.key()), new Field("value", map.value())));
        }
        return type instanceof ArrayType array ? "repeated " + singleType(field, array.element())
                : singleType(field, type);
    }

    private String singleType(String field, DataType declared) {
        DataType type = TypeTraits.plain(declared);
        return switch (type) {
            case ArrayType _,MapType _ -> nested(field, List.of(new Field(field, type)));
            case TupleType tuple -> nested(field, GeneratedProto.elements(tuple));
            case EnumType values -> enumeration(field, values);
            default -> GeneratedProto.scalar(type);
        };
    }

    private String nested(String field, List<Field> fields) {
        body.append(message(typeName(field), fields));
        return typeName(field);
    }

    private String enumeration(String field, EnumType type) {
        StringBuilder values = new StringBuilder();
        for (int i = 0; i < type.entries().size(); i++) {
            values.append(GeneratedProto.checked(type.entries().get(i).name()) + " = " + i + ";\n");
        }
        body.append(block("enum " + typeName(field), values));
        return typeName(field);
    }
}
