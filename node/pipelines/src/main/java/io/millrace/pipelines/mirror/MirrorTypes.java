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

/**
 * Chooses the column types of a mirror, which is a copy of a source table. It tells which type can hold the values of which other, and
 * which type a column gets when the source's column changes. The class has no state.
 */
final class MirrorTypes {
    private static final int MAX_DIGITS = 76;

    private MirrorTypes() {}

    /**
     * Returns the type for a new column of the mirror. Without a schema, a column whose values were all NULL has the guessed type Nothing,
     * which is replaced by String at any depth.
     */
    static DataType known(DataType type) {
        return isUnknown(type) ? StringType.STRING : type.mapInnerTypes(MirrorTypes::known);
    }

    private static boolean isUnknown(DataType type) {
        return type == NothingType.NOTHING;
    }

    /**
     * Returns the type for a column of the mirror's key. It is never Nullable, and an integer that fits becomes Int64. Sources often widen
     * their keys, and changing the type of a key later would need a REBUILD TABLE.
     */
    static DataType ofKey(DataType type) {
        DataType plain = TypeTraits.plain(known(type));
        return isInteger(plain) && holds(NumberType.INT64, plain) ? NumberType.INT64 : plain;
    }

    /**
     * Combines two types that were guessed for the same column from different messages without a schema. Different numbers give Float64,
     * and other types that differ give String.
     */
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

    /**
     * Whether the source can change a column from one type to the other without changing any value, so that the user need not be asked how
     * to convert the copied rows. That includes a narrower integer or decimal with no smaller scale, because the source refuses the change
     * if a value does not fit.
     */
    static boolean keepsValues(DataType from, DataType to) {
        DataType before = TypeTraits.plain(from);
        DataType after = TypeTraits.plain(to);
        return holds(after, before) || (isExact(before) && isExact(after) && after.scale() >= before.scale());
    }

    /** Whether CAST from {@code narrow} to {@code wide} keeps every value as it is. Whether the types are Nullable is ignored. */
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

    /**
     * Returns a type that can hold the values of both types, and is not Nullable. That is the stored type if it suffices, so that the
     * column need not be converted. String is the last resort.
     */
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
            // A source's number without a declared scale already has the most digits that a Decimal can have, so the sum of the digits
            // before and after the point must be capped. Its values seldom use all those digits.
            return new DecimalType(Math.min(MAX_DIGITS, whole + scale), scale);
        }
        return StringType.STRING;
    }

    /**
     * Returns the type that can take any value in place of the given type: String, or an array of strings for an array. A Nullable type
     * stays Nullable.
     */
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
