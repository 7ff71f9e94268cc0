package io.millrace.values.type.time;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Time and Time64: signed seconds, or ticks of 10^-scale seconds, without a date or a zone. As in ClickHouse they reach 999 hours in
 * both directions, so they can hold a duration too.
 *
 * @param isWide whether it is a Time64
 */
public record TimeOfDayType(boolean isWide, int scale) implements DataType {
    public static final TimeOfDayType TIME = new TimeOfDayType(false, 0);
    /** 999:59:59 */
    static final long MAX_SECONDS = 3_599_999;

    public TimeOfDayType {
        if (scale < 0 || scale > (isWide ? 9 : 0)) {
            throw new IllegalArgumentException("isWide=" + isWide + " scale=" + scale);
        }
    }

    public static TimeOfDayType time64(int scale) {
        return new TimeOfDayType(true, scale);
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.anyCase(parser -> read(parser, TIME), "Time"),
                TypeFamily.anyCase(parser -> read(parser, time64(3)), "Time64"));
    }

    private static DataType read(DataTypeParser parser, TimeOfDayType plain) {
        if (!parser.skip('(') || parser.skip(')')) {
            return plain;
        }
        int scale = parser.peek('\'') ? 0 : parser.integer();
        if (parser.peek('\'') || parser.peek(',')) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "The types Time and Time64 have no time zone");
        }
        if (scale < 0 || scale > 9) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The precision of Time64 must be 0 to 9, not " + scale);
        }
        parser.close();
        return time64(scale);
    }

    public long ticksPerSecond() {
        return Integers.powerOfTen(scale);
    }

    /** The last tick of 999:59:59. */
    public long maxTicks() {
        return (MAX_SECONDS + 1) * ticksPerSecond() - 1;
    }

    /** The number type that has the same column, and counts seconds. */
    public DataType asSeconds() {
        return isWide ? new DecimalType(18, scale) : NumberType.INT32;
    }

    @Override
    public String text() {
        return isWide ? "Time64(" + scale + ")" : "Time";
    }

    @Override
    public Shape shape() {
        return new Shape.OfInteger(isWide ? 8 : 4, true);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new TimeOfDayReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new TimeOfDayWriter(this);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return TimeOfDayCasts.from(from, this, context);
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        return TimeOfDayCasts.ofValue(from, this);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return TimeOfDayCasts.to(this, to, context);
    }

    /** Beside a DateTime it is a time on 1970-01-01 in UTC. */
    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        int finest = types.stream().mapToInt(DataType::scale).max().orElseThrow();
        List<DataType> others = types.stream().filter(type -> !(type instanceof TimeOfDayType)).toList();
        if (others.isEmpty()) {
            return time64(finest);
        }
        if (others.stream().anyMatch(type -> !TimeType.isTime(type) || type instanceof DateType)) {
            return null;
        }
        return switch (common.apply(others)) {
            case DateTime64Type(int precision, ZoneId zone) -> new DateTime64Type(Math.max(precision, finest), zone);
            case DateTimeType(ZoneId zone) -> new DateTime64Type(finest, zone);
            default -> null;
        };
    }

    @Override
    public int partitionTag() {
        return isWide ? 20 : 0;
    }

    @Override
    public boolean canBeLowCardinality() {
        return !isWide;
    }

    @Override
    public boolean isRightAligned() {
        return true;
    }
}
