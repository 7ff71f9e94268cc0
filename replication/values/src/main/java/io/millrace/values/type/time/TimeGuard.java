package io.millrace.values.type.time;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TimeOverflow;
import java.time.Instant;
import java.time.LocalDate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code date_time_overflow_behavior} to the input of one date or time type. Every format reports here what does not exist or
 * does not fit. That is an error, or else it is counted and the format stores another value. Owned by one thread.
 */
public final class TimeGuard {
    /** DateTime64 has all the years 0 to 9999 up to this precision. */
    private static final int MAX_FULL_PRECISION = 7;

    private final TimeType type;
    private final TimeRange range;
    private final TimeOverflow overflow;
    private final boolean wraps;
    private final @Nullable ChangedTimes changed;

    public TimeGuard(TimeType type, FormatSettings settings) {
        this.type = type;
        this.range = TimeRange.of(type, settings.zone());
        this.overflow = settings.timeOverflow();
        this.wraps = settings.wrapsIntegers();
        this.changed = settings.changedTimes();
    }

    public TimeRange range() {
        return range;
    }

    public TimeOverflow overflow() {
        return overflow;
    }

    /**
     * What to store of a number that a format gives as the stored value.
     *
     * @param position where reading stopped
     * @throws ParseFailure ARGUMENT_OUT_OF_BOUND (69) if it has too many bits; else as {@link #outOfRange}
     */
    public long number(long value, int position) {
        return range.holds(value) ? value : numberOutside(value, position);
    }

    private long numberOutside(long value, int position) {
        int spareBits = Long.SIZE - 8 * type.shape().widthBytes();
        long cut = type.shape().isSigned() ? value << spareBits >> spareBits : value << spareBits >>> spareBits;
        if (cut != value && overflow != TimeOverflow.SATURATE) {
            if (!wraps) {
                throw new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        isOutOfRange(Long.toString(value)) + advice(), position);
            }
            if (changed != null) {
                changed.add();
            }
            return cut;
        }
        outOfRange(() -> Long.toString(value), position);
        return overflow == TimeOverflow.SATURATE ? range.nearest(value) : value;
    }

    /** @throws ParseFailure VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE (321), unless the caller may store another value */
    public void outOfRange(Supplier<String> value, int position) {
        if (overflow == TimeOverflow.THROW) {
            throw new ParseFailure(ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE, isOutOfRange(value.get()) + advice(),
                    position);
        }
        count(() -> isOutOfRange(value.get()));
    }

    /** As {@link #outOfRange}, for a text such as February 30. */
    void doesNotExist(byte[] b, int from, int endExclusive) {
        Supplier<String> why = () -> "Value " + shown(b, from, endExclusive) + " of type " + type.text()
                + " is a date or time that does not exist";
        if (overflow == TimeOverflow.THROW) {
            throw new ParseFailure(ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE, why.get()
                    + " (String holds any text; date_time_overflow_behavior = 'saturate' stores another value)",
                    endExclusive);
        }
        count(why);
    }

    /** Programs write dates of these years for "none" and "for ever". In text they go to the edge of the range, without a report. */
    static boolean isPlaceholder(int year) {
        return year == 0 || year == 1 || year == 9999;
    }

    /** A stored value for a message. The type's own writer prints only what fits. */
    public static String shown(TimeType type, long stored) {
        if (type instanceof DateType) {
            return LocalDate.ofEpochDay(stored).toString();
        }
        int precision = type instanceof DateTime64Type time ? time.precision() : 0;
        long seconds = Math.floorDiv(stored, Integers.powerOfTen(precision));
        long nanos = Math.floorMod(stored, Integers.powerOfTen(precision)) * Integers.powerOfTen(9 - precision);
        return seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond() ? Long.toString(stored)
                : Instant.ofEpochSecond(seconds, nanos).toString();
    }

    static String shown(byte[] b, int from, int endExclusive) {
        return ParseFailure.shown(b, from, endExclusive, 100);
    }

    private void count(Supplier<String> why) {
        if (changed != null && overflow == TimeOverflow.SATURATE) {
            changed.add();
        } else if (changed != null) {
            changed.addUnasked(why);
        }
    }

    String isOutOfRange(String value) {
        return "Value " + value + " is out of range of type " + type.text();
    }

    /** The end of a message about a value that does not fit: the wider type, and the setting. */
    public String advice() {
        String wider = switch (type) {
            case DateType date when date == DateType.DATE ->
                "Date32 holds the years 1900 to 2299, and DateTime64 0 to 9999";
            case DateTime64Type time -> time.precision() > MAX_FULL_PRECISION
                    ? "DateTime64(" + MAX_FULL_PRECISION + ") holds the years 0 to 9999"
                    : "it may have another unit, and Int64 holds the number";
            case DateType _,DateTimeType _ -> "DateTime64 holds the years 0 to 9999";
        };
        return " (" + wider + "; date_time_overflow_behavior = 'saturate' stores the nearest value)";
    }
}
