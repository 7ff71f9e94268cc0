package io.millrace.values.type.dynamic;

import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.map.MapType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A path whose type the JSON type declares. Immutable. */
public final class TypedPath {
    private final String name;
    private final DataType type;
    final byte[] utf8;
    final Shape shape;

    TypedPath(String name, DataType type) {
        this.name = name;
        this.type = type;
        this.utf8 = name.getBytes(StandardCharsets.UTF_8);
        this.shape = type.shape();
    }

    public String name() {
        return name;
    }

    public DataType type() {
        return type;
    }

    boolean holdsObjects() {
        DataType plain = TypeTraits.plain(type);
        return plain instanceof JsonType || plain instanceof MapType;
    }

    int compareWith(byte[] path, int from, int end) {
        return Arrays.compareUnsigned(utf8, 0, utf8.length, path, from, end);
    }
}
