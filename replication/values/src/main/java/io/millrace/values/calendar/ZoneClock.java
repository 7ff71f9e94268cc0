package io.millrace.values.calendar;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Local seconds to unix seconds and back, in one zone. Remembers the stretches between transitions that it has used. Owned by one
 * thread.
 *
 * <p>Local times that a transition skips or repeats are read as ClickHouse reads them: from the local time on at which the old
 * offset ends, the new offset counts.
 */
public final class ZoneClock {
    /** The years 0 to 9999, the range of DateTime64. A second beyond them counts, and is printed, as the first or last of them. */
    public static final long FIRST_SECOND = -62_167_219_200L;
    public static final long LAST_SECOND = 253_402_300_799L;

    private static final long DAY_SECONDS = 86_400;
    /** No zone is further from UTC than 18 hours. */
    private static final long FAR_SECONDS = 2 * DAY_SECONDS;

    /** The seconds between two transitions, and their offset. */
    private record Stretch(long from, long endExclusive, long offset) {
        static final Stretch NONE = new Stretch(0, 0, 0);

        boolean contains(long seconds) {
            return seconds >= from && seconds < endExclusive;
        }
    }

    /** The stretches that were used, so that times in any order seldom ask the zone's rules, which is slow. */
    private static final class Stretches {
        /** A slot is for 24 days, and the slots for 68 years. */
        private static final int SLOT_BITS = 21;
        private static final int SLOT_COUNT = 1024;

        private final LongFunction<Stretch> find;
        private Stretch last = Stretch.NONE;
        /** Null while all times are in one stretch. */
        private Stretch @Nullable [] slots;

        Stretches(LongFunction<Stretch> find) {
            this.find = find;
        }

        Stretch around(long seconds) {
            if (!last.contains(seconds)) {
                last = last.equals(Stretch.NONE) ? find.apply(seconds) : lookUp(seconds);
            }
            return last;
        }

        private Stretch lookUp(long seconds) {
            if (slots == null) {
                slots = new Stretch[SLOT_COUNT];
                Arrays.fill(slots, last);
            }
            int slot = (int) (seconds >> SLOT_BITS) & SLOT_COUNT - 1;
            if (!slots[slot].contains(seconds)) {
                slots[slot] = find.apply(seconds);
            }
            return slots[slot];
        }
    }

    private final ZoneRules rules;
    private final Stretches ofLocal = new Stretches(this::findLocal);
    private final Stretches ofUnix = new Stretches(this::findUnix);

    public ZoneClock(ZoneId zone) {
        this.rules = zone.getRules();
    }

    /** Unix seconds of local seconds (those that UTC would show as the same clock face). */
    public long toUnix(long localSeconds) {
        return localSeconds - ofLocal.around(localSeconds).offset();
    }

    public long toLocal(long unixSeconds) {
        return unixSeconds + ofUnix.around(unixSeconds).offset();
    }

    /** Whether the clock is not changed between two instants. */
    boolean isSteady(long unixSeconds, long otherUnixSeconds) {
        return ofUnix.around(unixSeconds).contains(otherUnixSeconds);
    }

    /** As {@link #toLocal}, in the years that can be printed. */
    public long toWall(long unixSeconds) {
        return Math.clamp(toLocal(Math.clamp(unixSeconds, FIRST_SECOND, LAST_SECOND)), FIRST_SECOND, LAST_SECOND);
    }

    /** Seconds east of UTC at that instant. */
    public int offsetAt(long unixSeconds) {
        long known = Math.clamp(unixSeconds, FIRST_SECOND, LAST_SECOND);
        return (int) (toLocal(known) - known);
    }

    public long localDay(long unixSeconds) {
        return Math.floorDiv(toWall(unixSeconds), DAY_SECONDS);
    }

    /** As {@link #toUnix}, but a skipped time gives the instant at which the clock was put forward. */
    public long firstFrom(long localSeconds) {
        long known = Math.clamp(localSeconds, FIRST_SECOND, LAST_SECOND);
        ZoneOffsetTransition change = ofLocal.around(known).contains(known - FAR_SECONDS) ? null
                : rules.getTransition(LocalDateTime.ofEpochSecond(known, 0, ZoneOffset.UTC));
        return change != null && change.isGap() ? change.toEpochSecond() : toUnix(localSeconds);
    }

    /** The instant at which a local day starts. */
    public long startOfDay(long localDay) {
        return firstFrom(localDay * DAY_SECONDS);
    }

    private Stretch findLocal(long anyLocalSeconds) {
        long localSeconds = Math.clamp(anyLocalSeconds, FIRST_SECOND, LAST_SECOND);
        ZoneOffsetTransition last = rules.previousTransition(Instant.ofEpochSecond(localSeconds + FAR_SECONDS));
        ZoneOffsetTransition next = null;
        while (last != null && wallBefore(last) > localSeconds) {
            next = last;
            last = rules.previousTransition(last.getInstant());
        }
        if (next == null) {
            next = rules.nextTransition(Instant.ofEpochSecond(localSeconds + FAR_SECONDS - 1));
        }
        return new Stretch(last == null ? Long.MIN_VALUE : wallBefore(last),
                next == null ? Long.MAX_VALUE : wallBefore(next),
                (last == null ? firstOffset(next) : last.getOffsetAfter()).getTotalSeconds());
    }

    private Stretch findUnix(long unixSeconds) {
        ZoneOffsetTransition last = rules.previousTransition(Instant.ofEpochSecond(unixSeconds + 1));
        ZoneOffsetTransition next = rules.nextTransition(Instant.ofEpochSecond(unixSeconds));
        return new Stretch(last == null ? Long.MIN_VALUE : last.toEpochSecond(),
                next == null ? Long.MAX_VALUE : next.toEpochSecond(),
                (last == null ? firstOffset(next) : last.getOffsetAfter()).getTotalSeconds());
    }

    private ZoneOffset firstOffset(@Nullable ZoneOffsetTransition next) {
        return next == null ? rules.getOffset(Instant.EPOCH) : next.getOffsetBefore();
    }

    private static long wallBefore(ZoneOffsetTransition t) {
        return t.toEpochSecond() + t.getOffsetBefore().getTotalSeconds();
    }
}
