package io.millrace.values.type.dynamic;

/**
 * Dynamic or Variant: each value has its own type, or is NULL. Both have the same packed form. The column has no mask, so
 * {@link #isNullable()} is false: ask {@link DynamicType#isNull}.
 */
public sealed interface MixedType extends SchemalessType permits DynamicType, VariantType {
    @Override
    default boolean canBeNullable() {
        return false;
    }
}
