package io.millrace.formats.protobuf.schema;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A field of a message. The parser fills it in; it is not changed after {@link ProtoSchema} is made. */
public final class ProtoField {
    final ProtoMessage owner;
    final ProtoToken place;
    final String typeName;
    final String name;
    final int number;
    ProtoKind kind;
    boolean isRepeated;
    boolean isRequired;
    boolean hasPresence;
    boolean isPacked;
    /** If its type turns out to be a message, it is written as a group. */
    boolean isDelimited;
    String oneof = "";
    @Nullable
    ProtoToken defaultValue;
    @Nullable
    ProtoMessage message;
    Map<String, Integer> enumValues = Map.of();
    private long defaultBits;

    ProtoField(ProtoMessage owner, ProtoToken place, String typeName, String name, int number) {
        this.owner = owner;
        this.place = place;
        this.typeName = typeName;
        this.name = name;
        this.number = number;
        this.kind = Objects.requireNonNullElse(ProtoKind.scalar(typeName), ProtoKind.MESSAGE);
    }

    /** Checks and computes the default, once the type is known. */
    void resolveDefault() {
        ProtoToken token = defaultValue;
        if (token == null) {
            defaultBits = enumValues.values().stream().findFirst().orElse(0);
        } else if (isRepeated || token.isString() != kind.isBytes()) {
            throw token.error("This default does not fit the field " + name);
        } else if (kind == ProtoKind.ENUM || kind == ProtoKind.BOOL) {
            Integer value = (kind == ProtoKind.ENUM ? enumValues : Map.of("false", 0, "true", 1)).get(token.text());
            if (value == null) {
                throw token.expected("a value of " + typeName);
            }
            defaultBits = value;
        } else if (kind.isFloating()) {
            defaultBits = kind == ProtoKind.FLOAT ? Float.floatToIntBits((float) token.floating())
                    : Double.doubleToLongBits(token.floating());
        } else if (!kind.isBytes()) {
            defaultBits = token.integer(kind);
        }
    }

    public String name() {
        return name;
    }

    public int number() {
        return number;
    }

    public ProtoKind kind() {
        return kind;
    }

    public boolean isRepeated() {
        return isRepeated;
    }

    public boolean isRequired() {
        return isRequired;
    }

    /** Whether a zero differs from no value, and so is written. */
    public boolean hasPresence() {
        return hasPresence;
    }

    public boolean isPacked() {
        return isPacked && isRepeated && kind.isPackable();
    }

    /** The name of the field's oneof, or empty. */
    public String oneof() {
        return oneof;
    }

    /** The type of a message or group field. */
    public ProtoMessage message() {
        return Objects.requireNonNull(message);
    }

    /** In the order of the file; empty if this is no enum. */
    public Map<String, Integer> enumValues() {
        return enumValues;
    }

    /** The default of a number or enum. For floats these are the IEEE bits. */
    public long defaultBits() {
        return defaultBits;
    }

    public byte[] copyDefaultBytes() {
        return defaultValue == null ? new byte[0] : defaultValue.text().getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        return owner.fullName() + "." + name + " (" + (isRepeated ? "repeated " : "") + typeName + ")";
    }
}
