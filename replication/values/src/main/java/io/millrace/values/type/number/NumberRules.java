package io.millrace.values.type.number;

import io.millrace.values.type.DataType;
import io.millrace.values.type.NoCommonType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Result types of arithmetic on numbers, as ClickHouse's NumberTraits has them: wide enough not to overflow, up to 64 bits. */
public final class NumberRules {
    private NumberRules() {}

    public static NumberType integer(boolean signed, int widthBytes) {
        return switch (widthBytes) {
            case 1 -> signed ? NumberType.INT8 : NumberType.UINT8;
            case 2 -> signed ? NumberType.INT16 : NumberType.UINT16;
            case 4 -> signed ? NumberType.INT32 : NumberType.UINT32;
            default -> signed ? NumberType.INT64 : NumberType.UINT64;
        };
    }

    /** The type of an integer literal. */
    public static NumberType ofLiteral(long value, boolean unsigned) {
        if (unsigned || value >= 0) {
            if (value < 0 || value > 0xFFFFFFFFL) {
                return NumberType.UINT64;
            }
            return value <= 0xFF ? NumberType.UINT8 : value <= 0xFFFF ? NumberType.UINT16 : NumberType.UINT32;
        }
        if (value >= Byte.MIN_VALUE) {
            return NumberType.INT8;
        }
        return value >= Short.MIN_VALUE ? NumberType.INT16
                : value >= Integer.MIN_VALUE ? NumberType.INT32 : NumberType.INT64;
    }

    public static NumberType sum(NumberType a, NumberType b) {
        if (a.isFloating() || b.isFloating()) {
            return NumberType.FLOAT64;
        }
        return integer(a.isSigned() || b.isSigned(), next(Math.max(a.widthBytes(), b.widthBytes())));
    }

    public static NumberType difference(NumberType a, NumberType b) {
        if (a.isFloating() || b.isFloating()) {
            return NumberType.FLOAT64;
        }
        return integer(true, next(Math.max(a.widthBytes(), b.widthBytes())));
    }

    public static NumberType integerQuotient(NumberType a, NumberType b) {
        return integer(a.isSigned() || b.isSigned() || a.isFloating(), a.widthBytes());
    }

    public static NumberType remainder(NumberType a, NumberType b) {
        if (a.isFloating() || b.isFloating()) {
            return NumberType.FLOAT64;
        }
        return integer(a.isSigned(), a.isSigned() ? next(b.widthBytes()) : b.widthBytes());
    }

    public static NumberType negation(NumberType a) {
        if (a.isFloating()) {
            return a;
        }
        return integer(true, a.isSigned() ? a.widthBytes() : next(a.widthBytes()));
    }

    public static NumberType absolute(NumberType a) {
        return a.isFloating() ? a : integer(false, a.widthBytes());
    }

    public static NumberType bitwise(NumberType a, NumberType b) {
        return integer(a.isSigned() || b.isSigned(), Math.max(a.widthBytes(), b.widthBytes()));
    }

    private static int next(int widthBytes) {
        return Math.min(8, widthBytes * 2);
    }

    /** Numbers, and Bool as the UInt8 that it is. */
    public static boolean isNumber(DataType type) {
        return type instanceof NumberType || type == BoolType.BOOL;
    }

    /** As {@link #isNumber}, and integers of more than 64 bits too. */
    public static boolean isAnyNumber(DataType type) {
        return isNumber(type) || type.isWholeNumber();
    }

    /** The number type behind numbers and Bool, or null. */
    public static @Nullable NumberType number(DataType type) {
        return type instanceof NumberType n ? n : type == BoolType.BOOL ? NumberType.UINT8 : null;
    }

    public static boolean isInteger(DataType type) {
        NumberType n = number(type);
        return n != null && !n.isFloating();
    }

    public static boolean isFloating(DataType type) {
        return type instanceof NumberType n && n.isFloating();
    }

    /** Null if not all are numbers, or if 64 bits are not enough. */
    static @Nullable DataType common(List<DataType> types) {
        if (!types.stream().allMatch(NumberRules::isNumber)) {
            return null;
        }
        int unsignedBits = 0;
        int signedBits = 0;
        int floatBits = 0;
        for (DataType t : types) {
            NumberType n = t == BoolType.BOOL ? NumberType.UINT8 : (NumberType) t;
            int bits = n.widthBytes() * 8;
            if (n.isFloating()) {
                floatBits = Math.max(floatBits, bits);
            } else if (n.isSigned()) {
                signedBits = Math.max(signedBits, bits);
            } else {
                unsignedBits = Math.max(unsignedBits, bits);
            }
        }
        if (floatBits > 0) {
            int integerBits = Math.max(signedBits, unsignedBits);
            if (integerBits >= 64) {
                throw NoCommonType.of(types,
                        "some of them are integers and some are floating point, but there is no floating point type, that can "
                                + "exactly represent all required integers");
            }
            return floatBits == 64 || integerBits > 16 ? NumberType.FLOAT64 : NumberType.FLOAT32;
        }
        if (signedBits == 0) {
            return integer(false, unsignedBits / 8);
        }
        // A signed type must hold every unsigned value too.
        int bits = unsignedBits >= signedBits ? unsignedBits * 2 : signedBits;
        return bits > 64 ? null : integer(true, bits / 8);
    }
}
