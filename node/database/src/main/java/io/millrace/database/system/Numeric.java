package io.millrace.database.system;

import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import org.jspecify.annotations.Nullable;

/** What {@code system.columns} shows of a type's digits; null where that means nothing. */
record Numeric(@Nullable Long precision, @Nullable Long radix, @Nullable Long scale, @Nullable Long dateTimePrecision) {
    private static final Numeric NONE = new Numeric(null, null, null, null);

    static Numeric of(DataType type) {
        return switch (type) {
            case NullableType n -> of(n.inner());
            case LowCardinalityType lc -> of(lc.inner());
            case NumberType n when n.isFloating() -> new Numeric(n.widthBytes() == 4 ? 24L : 53L, 2L, null, null);
            case DataType t when t.isWholeNumber() -> new Numeric(8L * t.shape().widthBytes(), 2L, 0L, null);
            case DecimalType d -> new Numeric((long) d.precision(), 10L, (long) d.scale(), null);
            case BoolType b -> new Numeric(8L, 2L, 0L, null);
            case DateType _,DateTimeType _ -> new Numeric(null, null, null, 0L);
            case DateTime64Type d -> new Numeric(null, null, null, (long) d.precision());
            default -> NONE;
        };
    }

    /** The length of a FixedString; null for other types. */
    static @Nullable Integer octetLength(DataType type) {
        return TypeTraits.plain(type) instanceof FixedStringType fixed ? fixed.lengthBytes() : null;
    }
}
