package io.millrace.values.type.dynamic;

import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.TypeTraits;
import java.util.List;

/** Dynamic, Variant or JSON. The values are packed bytes, which can be tested for equality but have no order. */
public sealed interface SchemalessType extends DataType permits MixedType, JsonType {
    @Override
    default Shape shape() {
        return new Shape.OfBytes();
    }

    static List<TypeFamily> families() {
        return List.of(TypeFamily.named("Dynamic", DynamicType::parse), TypeFamily.named("Variant", VariantType::parse),
                TypeFamily.anyCase(parser -> VariantType.GEOMETRY, "Geometry"),
                TypeFamily.anyCase(JsonType::parse, "JSON"));
    }

    /** Whether the type is one of these or has one inside. */
    static boolean isIn(DataType type) {
        return TypeTraits.contains(type, SchemalessType.class::isInstance);
    }

    /** For the keys of a set. A Variant will do: the other side must have one of its types. */
    static void refuseAsKey(DataType type, String place, ErrorCode code) {
        if (type instanceof VariantType variant) {
            variant.members().forEach(member -> refuseIn(member, place, code));
        } else {
            refuseIn(type, place, code);
        }
    }

    /** For a place that needs an order, or one type for all values. */
    static void refuseIn(DataType type, String place, ErrorCode code) {
        if (isIn(type)) {
            throw new UserException(code, "Type " + type.text() + " is not allowed in " + place
                    + ". Cast the value, or use a subcolumn with a type, such as json.a.:Int64");
        }
    }
}
