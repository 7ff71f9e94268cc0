package io.millrace.sql.bulk;

import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.text.Integers;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.util.Optional;

/**
 * Clocks that were put back over midnight, to the day before, as in St John's until 2011: there the date of a later time is the earlier
 * one. A function of dates that never decreases has its least and greatest values of a range of times at the ends of a range that is
 * wider by as much. Stateless.
 */
public final class ClockChanges {
    /** No zone has put them back from one date to the day before by more. */
    private static final long MOST_SECONDS = 3 * 3600;
    private static final long MAX_DATE_TIME = 0xFFFF_FFFFL;
    /** The last day that begins as a DateTime. */
    private static final int MAX_DAY = (int) (MAX_DATE_TIME / 86_400);

    private ClockChanges() {}

    /**
     * @param ends of that type: two rows, the least and the greatest value
     * @return ends of the wider range; the same if the type has no time of day; empty if a date of it may be before 1970 or after 2106,
     *         where many functions' results begin anew, or if the ends are in a form that is not known here
     */
    public static Optional<Column> widened(DataType type, Column ends) {
        return switch (type) {
            case DateTimeType t when ends instanceof IntColumn c ->
                Optional.of(widened(c.unsignedAt(0), c.unsignedAt(1)));
            case DateTime64Type t when ends instanceof LongColumn c -> widened(c, t.precision());
            case NullableType n when ends instanceof NullableColumn c -> widened(n.inner(), c.values())
                    .map(values -> new NullableColumn(c.nulls(), c.offset(), values));
            case DateType t when t == DateType.DATE -> Optional.of(ends);
            case DateType t when t == DateType.DATE32 && ends instanceof IntColumn c && c.valueAt(0) >= 0
                    && c.valueAt(1) < MAX_DAY ->
                Optional.of(ends);
            default -> Optional.empty();
        };
    }

    /** The same for a DateTime, in seconds. */
    public static IntColumn widened(long least, long greatest) {
        int before = (int) Math.max(0, least - MOST_SECONDS);
        int after = (int) Math.min(MAX_DATE_TIME, greatest + MOST_SECONDS);
        return new IntColumn(new int[] {before, after}, 0, 2);
    }

    private static Optional<Column> widened(LongColumn ticks, int precision) {
        long unit = Integers.powerOfTen(precision);
        long least = ticks.valueAt(0);
        long greatest = ticks.valueAt(1);
        if (least < 0 || greatest > MAX_DATE_TIME * unit) {
            return Optional.empty();
        }
        long before = Math.max(0, least - MOST_SECONDS * unit);
        long after = Math.min(MAX_DATE_TIME * unit, greatest + MOST_SECONDS * unit);
        return Optional.of(new LongColumn(new long[] {before, after}, 0, 2));
    }
}
