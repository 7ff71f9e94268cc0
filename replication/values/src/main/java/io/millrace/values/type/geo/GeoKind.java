package io.millrace.values.type.geo;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The geometry types. */
@SuppressWarnings("ImmutableEnumChecker") // types are immutable
public enum GeoKind {
    POINT("Point", null),
    RING("Ring", POINT),
    POLYGON("Polygon", RING),
    MULTI_POLYGON("MultiPolygon", POLYGON),
    LINE_STRING("LineString", POINT),
    MULTI_LINE_STRING("MultiLineString", LINE_STRING);

    private final DataType type;
    /** Null for a point. */
    final @Nullable GeoKind element;

    GeoKind(String name, @Nullable GeoKind element) {
        this.element = element;
        this.type = element == null ? new TupleType(List.of(NumberType.FLOAT64, NumberType.FLOAT64), List.of(), name)
                : new ArrayType(element.type, false, name);
    }

    public DataType type() {
        return type;
    }

    /** The word that its WKT starts with. A ring is written as a polygon. */
    public String keyword() {
        return (this == RING ? POLYGON : this).name().replace("_", "");
    }

    public static List<TypeFamily> families() {
        return Stream.of(values()).map(kind -> TypeFamily.of(kind.type)).toList();
    }

    /** The kind with this type. A type without a name is the first kind that is built the same way. */
    public static Optional<GeoKind> of(DataType type) {
        return Stream.concat(Stream.of(values()).filter(kind -> kind.type.equals(type)),
                Stream.of(values()).filter(kind -> withoutNames(kind.type).equals(withoutNames(type)))).findFirst();
    }

    /** With plain tuples and arrays in place of the geometry types, at any depth. */
    public static DataType withoutNames(DataType type) {
        return switch (type.mapInnerTypes(GeoKind::withoutNames)) {
            case TupleType tuple -> new TupleType(tuple.elements(), tuple.names());
            case DataType other -> other;
        };
    }
}
