package io.millrace.values.type;

import io.millrace.values.column.Shape;
import java.util.function.Predicate;

/** Questions that hold for every type. */
public final class TypeTraits {
    private TypeTraits() {}

    /** LowCardinality and Nullable taken off the outside. */
    public static DataType plain(DataType type) {
        return switch (type) {
            case LowCardinalityType lc -> plain(lc.inner());
            case NullableType n -> n.inner();
            default -> type;
        };
    }

    public static DataType withoutNullable(DataType type) {
        return switch (type) {
            case NullableType n -> n.inner();
            case LowCardinalityType lc when lc.inner() instanceof NullableType n -> new LowCardinalityType(n.inner());
            default -> type;
        };
    }

    /** Nullable(type) where there is such a type; an array stays as it is. */
    public static DataType asNullable(DataType type) {
        if (type instanceof LowCardinalityType lc) {
            return lc.isNullable() ? lc : new LowCardinalityType(new NullableType(lc.inner()));
        }
        return type.canBeNullable() ? new NullableType(type) : type;
    }

    /** Without LowCardinality at any depth. */
    public static DataType withoutLowCardinality(DataType type) {
        return type instanceof LowCardinalityType lc ? lc.inner()
                : type.mapInnerTypes(TypeTraits::withoutLowCardinality);
    }

    /** Whether the type, or one inside it at any depth, passes {@code test}. */
    public static boolean contains(DataType type, Predicate<DataType> test) {
        if (test.test(type)) {
            return true;
        }
        for (DataType inner : type.innerTypes()) {
            if (contains(inner, test)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the type, or one of its {@linkplain DataType#argumentTypes() argument types} at any depth, passes {@code test}. */
    public static boolean mentions(DataType type, Predicate<DataType> test) {
        return test.test(type) || type.argumentTypes().stream().anyMatch(argument -> mentions(argument, test));
    }

    /** Types kept as integers of at most 8 bytes: what {@link LongInput} can read. */
    public static boolean isLongBacked(DataType type) {
        return type.shape() instanceof Shape.OfInteger;
    }

    /** Whether the backing number is signed. */
    public static boolean isSigned(DataType type) {
        return type.shape().isSigned();
    }

    /** Bytes of one value; 0 where the width varies. */
    public static int widthBytes(DataType type) {
        return type.shape().widthBytes();
    }
}
