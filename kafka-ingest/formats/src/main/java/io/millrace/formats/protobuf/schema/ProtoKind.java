package io.millrace.formats.protobuf.schema;

import java.math.BigInteger;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The type of a field. */
public enum ProtoKind {
    INT32, INT64, UINT32, UINT64, SINT32, SINT64, FIXED32, FIXED64, SFIXED32, SFIXED64, BOOL, FLOAT, DOUBLE, STRING,
    BYTES, ENUM, MESSAGE, GROUP;

    private static final Map<String, ProtoKind> SCALARS = EnumSet.range(INT32, BYTES)
            .stream()
            .collect(Collectors.toUnmodifiableMap(ProtoKind::text, kind -> kind));

    static @Nullable ProtoKind scalar(String word) {
        return SCALARS.get(word);
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isBytes() {
        return this == STRING || this == BYTES;
    }

    public boolean isFloating() {
        return this == FLOAT || this == DOUBLE;
    }

    public boolean isMessage() {
        return this == MESSAGE || this == GROUP;
    }

    public boolean isPackable() {
        return !isBytes() && !isMessage();
    }

    public boolean isUnsigned() {
        return this == UINT32 || this == UINT64 || this == FIXED32 || this == FIXED64 || this == BOOL;
    }

    /** Whether this integer type holds the value. */
    public boolean holds(long value, boolean isSigned) {
        if (value < 0 && isSigned == isUnsigned()) {
            return false;
        }
        return switch (this) {
            case BOOL -> value >>> 1 == 0;
            case UINT32, FIXED32 -> value >>> 32 == 0;
            case INT32, SINT32, SFIXED32, ENUM -> value == (int) value;
            case INT64, UINT64, SINT64, FIXED64, SFIXED64 -> true;
            case FLOAT, DOUBLE, STRING, BYTES, MESSAGE, GROUP -> false;
        };
    }

    public boolean holds(BigInteger value) {
        boolean isNegative = value.signum() < 0;
        return value.bitLength() <= (isNegative ? 63 : 64) && holds(value.longValue(), isNegative);
    }
}
