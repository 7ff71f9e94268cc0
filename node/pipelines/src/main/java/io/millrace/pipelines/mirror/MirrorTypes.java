package io.millrace.pipelines.mirror;

import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.uuid.UuidType;
import java.math.BigInteger;

/** Which types of a mirror's columns can hold which. Pure. */
final class MirrorTypes {
    private static final int MAX_DIGITS = 76;

    private MirrorTypes() {}

    /** The type of a new column. Without a schema, one whose values were all NULL takes them as texts. */
    static DataType known(DataType type) {
        return isUnknown(type) ? StringType.STRING : type.mapInnerTypes(MirrorTypes::known);
    }

    private static boolean isUnknown(DataType type) {
        return type == NothingType.NOTHING;
    }

    /** A wider integer in a key would need a rebuild, and sources widen their keys. */
    static DataType ofKey(DataType type) {
        DataType plain = TypeTraits.plain(known(type));
        return isInteger(plain) && holds(NumberType.INT64, plain) ? NumberType.INT64 : plain;
    }

    /** For two guesses about one column. */
    static DataType merged(DataType one, DataType other) {
        DataType left = TypeTraits.plain(one);
        DataType right = TypeTraits.plain(other);
        if (left instanceof ArrayType first && right instanceof ArrayType second) {
            return new ArrayType(merged(first.element(), second.element()));
        }
        return TypeTraits.asNullable(isUnknown(left) || left.equals(right) ? right
                : isUnknown(right) ? left
                        : left instanceof NumberType && right instanceof NumberType ? NumberType.FLOAT64
                                : StringType.STRING);
    }

    /** Whether a change between these types leaves each value of the source as it is. A narrower type fails there on what it cannot hold. */
    static boolean keepsValues(DataType from, DataType to) {
        DataType before = TypeTraits.plain(from);
        DataType after = TypeTraits.plain(to);
        return holds(after, before) || (isExact(before) && isExact(after) && after.scale() >= before.scale());
    }

    /** Whether CAST turns each value of one type into the same value of the other, apart from NULL. */
    static boolean holds(DataType wide, DataType narrow) {
        DataType outer = TypeTraits.plain(wide);
        DataType inner = TypeTraits.plain(narrow);
        return outer.equals(inner) || switch (outer) {
            case ArrayType array -> inner instanceof ArrayType other && holds(array.element(), other.element());
            case DecimalType decimal -> isExact(inner) && decimal.scale() >= inner.scale()
                    && wholeDigits(decimal) >= wholeDigits(inner);
            case DateTime64Type time -> (inner instanceof DateType && time.precision() <= 6)
                    || (inner instanceof DateTime64Type other && other.precision() <= time.precision());
            case TimeOfDayType time -> inner instanceof TimeOfDayType other && other.scale() <= time.scale();
            case StringType _ -> isInteger(inner) || inner instanceof UuidType;
            case NumberType number when number == NumberType.FLOAT64 ->
                inner == NumberType.FLOAT32 || (isInteger(inner) && TypeTraits.widthBytes(inner) <= Integer.BYTES);
            default -> isInteger(outer) && isInteger(inner) && TypeTraits.isSigned(outer)
                    && TypeTraits.widthBytes(outer) > TypeTraits.widthBytes(inner);
        };
    }

    /** One that holds the values of both; the first if that does. Not Nullable. */
    static DataType common(DataType stored, DataType arriving) {
        DataType one = TypeTraits.withoutNullable(stored);
        DataType other = TypeTraits.plain(arriving);
        if (holds(one, other) || holds(other, one)) {
            return holds(one, other) ? one : other;
        }
        if (one instanceof ArrayType first && other instanceof ArrayType second) {
            return new ArrayType(TypeTraits.asNullable(common(first.element(), second.element())));
        }
        if (isExact(one) && isExact(other)) {
            int scale = Math.max(one.scale(), other.scale());
            int whole = Math.max(wholeDigits(one), wholeDigits(other));
            // A number without a declared scale has as many digits as can be. Its values seldom use them.
            return new DecimalType(Math.min(MAX_DIGITS, whole + scale), scale);
        }
        return StringType.STRING;
    }

    /** The type that takes any value in its place. */
    static DataType textFor(DataType type) {
        return TypeTraits.plain(type) instanceof ArrayType array ? new ArrayType(textFor(array.element()))
                : type.isNullable() ? new NullableType(StringType.STRING) : StringType.STRING;
    }

    private static boolean isInteger(DataType type) {
        return type instanceof NumberType && type.isWholeNumber();
    }

    private static boolean isExact(DataType type) {
        return isInteger(type) || type instanceof DecimalType;
    }

    private static int wholeDigits(DataType type) {
        return type instanceof DecimalType decimal ? decimal.precision() - decimal.scale()
                : BigInteger.ONE
                        .shiftLeft(TypeTraits.widthBytes(type) * Byte.SIZE - (TypeTraits.isSigned(type) ? 1 : 0))
                        .toString()
                        .length();
    }
}
