package io.millrace.formats.capnproto.schema;

import io.millrace.values.hash.CityHash;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The struct of {@link GeneratedCapn} as a schema file. */
public final class ShownCapn {
    private static final int INDENT = 4;

    private ShownCapn() {}

    public static String of(Schema columns, String structName) {
        String struct = struct(structName, GeneratedCapn.of(columns));
        byte[] bytes = struct.getBytes(StandardCharsets.UTF_8);
        // The id of a file must have its highest bit set.
        return "@0x" + Long.toHexString(CityHash.hash(bytes, 0, bytes.length) | Long.MIN_VALUE) + ";\n\n" + struct;
    }

    private static String struct(String name, CapnStruct struct) {
        StringBuilder body = new StringBuilder();
        List<CapnField> fields = struct.fields();
        boolean isUnion = fields.stream().anyMatch(field -> field.tag() != CapnField.NO_TAG);
        StringBuilder lines = isUnion ? new StringBuilder() : body;
        for (int i = 0; i < fields.size(); i++) {
            String written = fields.get(i).name();
            String field = Character.isDigit(written.charAt(0)) ? "e" + written
                    : Character.toLowerCase(written.charAt(0)) + written.substring(1);
            String type = declared(Character.toUpperCase(field.charAt(0)) + field.substring(1), fields.get(i).type(),
                    body);
            lines.append(field + " @" + i + " : " + type + ";\n");
        }
        return block("struct " + name, isUnion ? body.append(block("union", lines)) : body);
    }

    /** The type as a field names it. Its declaration, if it needs one, is added to {@code body}. */
    private static String declared(String wanted, CapnType type, StringBuilder body) {
        if (type.kind() == CapnType.Kind.LIST) {
            return "List(" + declared(wanted, type.element(), body) + ")";
        }
        // A type named Data would hide the built-in one.
        String name = CapnType.builtIn(wanted) != null || wanted.equals("List") ? wanted + "Value" : wanted;
        if (type.hasFields()) {
            body.append(struct(name, type.resolveStruct()));
            return name;
        }
        if (type.kind() != CapnType.Kind.ENUM) {
            return type.name();
        }
        StringBuilder values = new StringBuilder();
        for (int i = 0; i < type.enumerants().size(); i++) {
            values.append(type.enumerants().get(i) + " @" + i + ";\n");
        }
        body.append(block("enum " + name, values));
        return name;
    }

    private static String block(String head, StringBuilder body) {
        return head + "\n{\n" + body.toString().indent(INDENT) + "}\n";
    }
}
