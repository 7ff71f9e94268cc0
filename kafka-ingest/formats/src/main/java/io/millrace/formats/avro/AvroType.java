package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One node of a writer schema. A record may contain itself, so equality is by identity. Only the parser changes it. */
final class AvroType {
    enum Kind {
        NULL, BOOLEAN, INT, LONG, FLOAT, DOUBLE, BYTES, STRING, FIXED, ENUM, ARRAY, MAP, UNION, RECORD;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    final Kind kind;
    /** The types of a record's fields, the branches of a union, or the one type inside an array or a map. */
    final List<AvroType> inner = new ArrayList<>();
    /** The names of a record's fields, or the symbols of an enum. */
    final List<String> names = new ArrayList<>();
    /** The defaults of a record's fields; a missing node where there is none. */
    final List<JsonNode> defaults = new ArrayList<>();
    /** Without its namespace. The kind, for a type without a name. */
    String name;
    String logicalType = "";
    /** See {@link ConnectNames}. */
    String connectName = "";
    /** Kafka Connect's own type, if that is narrower: {@code int8} or {@code int16}. */
    String connectType = "";
    int precision;
    boolean statesPrecision;
    int scale;
    /** Of a fixed. */
    int sizeBytes;
    /** Whether a value takes no bytes. */
    boolean isEmpty;

    AvroType(Kind kind) {
        this.kind = kind;
        this.name = kind.text();
        this.isEmpty = kind == Kind.NULL;
    }

    /** The logical type, or else the one that Kafka Connect's name stands for. */
    String meaning() {
        return logicalType.isEmpty() ? ConnectNames.logicalTypeOf(connectName) : logicalType;
    }

    AvroType element() {
        return inner.getFirst();
    }

    /** Whether this union has at most one branch besides null. */
    boolean isOptional() {
        return inner.stream().filter(branch -> branch.kind != Kind.NULL).count() <= 1;
    }
}
