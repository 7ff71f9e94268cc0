package io.millrace.values.calendar;

import java.time.ZoneId;

/**
 * The days on which instants fall in one zone. It remembers the ticks of the last day, because the rows of a block are mostly of one day.
 * Owned by one thread.
 */
public final class LocalDays {
    private static final long DAY_SECONDS = 86_400;
    /** Up to this second, in the year 2242, the nanoseconds of a whole day fit a long. */
    private static final long LAST_REMEMBERED_SECOND = 1L << 33;

    private final ZoneClock clock;
    private final long ticksPerSecond;
    private long day;
    private long fromTicks;
    private long endTicksExclusive;

    public LocalDays(ZoneId zone, long ticksPerSecond) {
        this.clock = new ZoneClock(zone);
        this.ticksPerSecond = ticksPerSecond;
    }

    /** Days since 1970-01-01, as {@link ZoneClock#localDay}. */
    public long of(long ticks) {
        return ticks >= fromTicks && ticks < endTicksExclusive ? day : find(ticks);
    }

    private long find(long ticks) {
        long second = Math.floorDiv(ticks, ticksPerSecond);
        long wall = clock.toWall(second);
        long found = Math.floorDiv(wall, DAY_SECONDS);
        long midnight = second - (wall - found * DAY_SECONDS);
        if (second >= 0 && second <= LAST_REMEMBERED_SECOND && clock.isSteady(second, midnight)
                && clock.isSteady(second, midnight + DAY_SECONDS - 1)) {
            day = found;
            fromTicks = midnight * ticksPerSecond;
            endTicksExclusive = (midnight + DAY_SECONDS) * ticksPerSecond;
        }
        return found;
    }
}
