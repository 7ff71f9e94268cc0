package io.millrace.formats.capnproto.schema;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The type of a field or of the elements of a list. Owned by one thread. */
public final class CapnType {
    public enum Kind {
        VOID, BOOL, SIGNED, UNSIGNED, FLOAT, ENUM, TEXT, DATA, LIST, STRUCT,
        /** A group or a named union. Its fields are stored in the struct around it. */
        GROUP,
        /** A pointer whose target the schema does not describe. */
        OPAQUE
    }

    private final Kind kind;
    private final String name;
    private final int widthBits;
    private List<String> enumerants = List.of();
    private @Nullable CapnType element;
    private @Nullable Supplier<CapnStruct> struct;

    CapnType(Kind kind, String name, int widthBits) {
        this.kind = kind;
        this.name = name;
        this.widthBits = widthBits;
    }

    static @Nullable CapnType builtIn(String name) {
        return switch (name) {
            case "Void" -> new CapnType(Kind.VOID, name, 0);
            case "Bool" -> new CapnType(Kind.BOOL, name, 1);
            case "Int8", "Int16", "Int32", "Int64" -> number(Kind.SIGNED, name);
            case "UInt8", "UInt16", "UInt32", "UInt64" -> number(Kind.UNSIGNED, name);
            case "Float32", "Float64" -> number(Kind.FLOAT, name);
            case "Text" -> new CapnType(Kind.TEXT, name, 0);
            case "Data" -> new CapnType(Kind.DATA, name, 0);
            case "AnyPointer", "AnyStruct", "AnyList", "Capability" -> new CapnType(Kind.OPAQUE, name, 0);
            default -> null;
        };
    }

    private static CapnType number(Kind kind, String name) {
        return new CapnType(kind, name, Integer.parseInt(name.replaceAll("\\D", "")));
    }

    static CapnType ofEnum(String name, List<String> enumerants) {
        CapnType type = new CapnType(Kind.ENUM, name, Short.SIZE);
        type.enumerants = List.copyOf(enumerants);
        return type;
    }

    static CapnType ofList(CapnType element) {
        CapnType type = new CapnType(Kind.LIST, "List(" + element.name + ")", 0);
        type.element = element;
        return type;
    }

    /** @param struct asked late, because a struct may contain itself */
    static CapnType withFields(Kind kind, String name, Supplier<CapnStruct> struct) {
        CapnType type = new CapnType(kind, name, 0);
        type.struct = struct;
        return type;
    }

    public Kind kind() {
        return kind;
    }

    public String name() {
        return name;
    }

    /** In the data section. */
    public int widthBits() {
        return widthBits;
    }

    public boolean isPointer() {
        return widthBits == 0 && kind != Kind.VOID && kind != Kind.GROUP;
    }

    /** The names of an enum's values, by number. */
    public List<String> enumerants() {
        return enumerants;
    }

    public CapnType element() {
        return Objects.requireNonNull(element);
    }

    public boolean hasFields() {
        return struct != null;
    }

    /** @throws UserException CANNOT_PARSE_CAPN_PROTO_SCHEMA (622) */
    public CapnStruct resolveStruct() {
        return Objects.requireNonNull(struct).get();
    }

    /** How a float of this width stores the value. */
    public long bitsOf(double value) {
        return widthBits == Float.SIZE ? Float.floatToRawIntBits((float) value) : Double.doubleToRawLongBits(value);
    }
}
