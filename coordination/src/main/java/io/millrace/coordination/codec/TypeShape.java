package io.millrace.coordination.codec;

import io.millrace.coordination.failure.CorruptionException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The structure of a Java type, as far as storing it goes. The codecs for JSON and for bytes walk it. Immutable. */
public sealed interface TypeShape {
    /** @throws IllegalArgumentException the type, or one inside it, cannot be stored */
    static TypeShape of(Type type, StoredAs<?, ?>... conversions) {
        return new ShapeDerivation(List.of(conversions)).shapeOf(type);
    }

    enum Scalar implements TypeShape {
        TEXT, INT, LONG, BOOLEAN, DOUBLE, BYTES
    }

    record ListOf(TypeShape element) implements TypeShape {}

    /** A map whose entries are in the order in which they are written. */
    record MapOf(TypeShape key, TypeShape value) implements TypeShape {}

    record OptionalOf(TypeShape present) implements TypeShape {}

    record Converted(TypeShape stored, Function<Object, Object> toStored, Function<Object, Object> fromStored)
            implements
                TypeShape {}

    /** @param components in the order in which they are written */
    record RecordOf(List<Component> components, Function<Object[], Object> constructor) implements TypeShape {}

    /** @param field in JSON, the one that names the variant */
    record OneOf(String field, List<Variant> variants) implements TypeShape {
        public Variant variantOf(Object value) {
            return variants.stream().filter(variant -> variant.type().isInstance(value)).findFirst().orElseThrow();
        }

        /** @throws CorruptionException there is none */
        public Variant find(Function<Variant, Object> key, Object wanted) {
            return variants.stream()
                    .filter(variant -> key.apply(variant).equals(wanted))
                    .findFirst()
                    .orElseThrow(() -> new CorruptionException(
                            "unknown " + field + " '" + wanted + "'; a later release may have written it"));
        }
    }

    /**
     * @param position among the arguments of the constructor
     * @param orElse   the JSON value that a missing field stands for
     */
    record Component(String name, TypeShape shape, int position, Function<Object, Object> accessor, boolean isInline,
            Optional<Object> orElse, boolean omitsDefault) {}

    record Variant(String name, int tag, Class<?> type, TypeShape shape) {}
}
