package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.TextEscapes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneRules;

/**
 * A timestamp is two numbers: seconds since 2015 began in the writer's zone, and nanoseconds with their trailing zeros counted in 3 bits.
 * It means a wall-clock time, so a reader in another zone gets another instant.
 */
public final class OrcTimestamps {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    /** Before 1970, seconds are rounded toward zero if the fraction has at least this many nanoseconds. */
    private static final long ROUNDED_FROM_NANOS = 1_000_000;
    private static final long MAX_SECONDS = 1L << 40;

    private final ZoneRules writer;
    private final ZoneRules reader;
    private final boolean isSameZone;
    private final long epochSeconds;

    OrcTimestamps(String writerZone, ZoneRules reader) {
        LocalDateTime epoch = LocalDateTime.of(2015, 1, 1, 0, 0);
        this.writer = rulesOf(writerZone);
        this.reader = reader;
        this.isSameZone = writer.equals(reader);
        this.epochSeconds = epoch.toEpochSecond(writer.getOffset(epoch));
    }

    public static ZoneRules rulesOf(String zone) {
        try {
            return ZoneId.of(zone.isEmpty() ? "UTC" : zone, ZoneId.SHORT_IDS).normalized().getRules();
        } catch (DateTimeException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Unknown time zone " + TextEscapes.quote(zone), e);
        }
    }

    /** Sets the cursor's ticks, with as many digits as 64 bits hold. */
    void read(long storedSeconds, long storedNanos, FieldCursor to) {
        int zeros = (int) (storedNanos & 7);
        long nanos = (storedNanos >> 3) * (zeros == 0 ? 1 : Math.powExact(10L, zeros + 1));
        ColumnarBytes.require(
                storedSeconds > -MAX_SECONDS && storedSeconds < MAX_SECONDS && nanos > -NANOS_PER_SECOND
                        && nanos < NANOS_PER_SECOND,
                "a timestamp is out of range");
        long seconds = storedSeconds + epochSeconds;
        if (seconds < 0 && nanos >= ROUNDED_FROM_NANOS) {
            seconds--;
        }
        if (!isSameZone) {
            LocalDateTime clock = LocalDateTime.ofEpochSecond(seconds, 0,
                    writer.getOffset(Instant.ofEpochSecond(seconds)));
            seconds = clock.toEpochSecond(reader.getOffset(clock));
        }
        long ticksPerSecond = NANOS_PER_SECOND;
        to.digits = 9;
        while (Math.abs(seconds) >= Long.MAX_VALUE / ticksPerSecond) {
            ticksPerSecond /= 10;
            nanos /= 10;
            to.digits--;
        }
        to.bits = seconds * ticksPerSecond + nanos;
    }

    void write(long ticks, long ticksPerSecond, OrcRunWriter secondsOut, OrcRunWriter nanosOut) {
        long seconds = Math.floorDiv(ticks, ticksPerSecond);
        long nanos = Math.floorMod(ticks, ticksPerSecond) * (NANOS_PER_SECOND / ticksPerSecond);
        if (seconds < 0 && nanos >= ROUNDED_FROM_NANOS) {
            seconds++;
            if (seconds == 0) { // the sign would be lost, so the fraction carries it, as in ClickHouse's files
                nanos -= NANOS_PER_SECOND;
            }
        }
        int zeros = 0;
        if (nanos != 0 && nanos % 100 == 0) {
            for (nanos /= 10; nanos % 10 == 0; nanos /= 10) {
                zeros++;
            }
        }
        secondsOut.put(seconds - epochSeconds);
        nanosOut.put(nanos << 3 | zeros);
    }
}
