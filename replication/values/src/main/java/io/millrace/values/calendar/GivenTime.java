package io.millrace.values.calendar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** A point in time as an operator writes it in a setting, a command or an option. */
public final class GivenTime {
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendValue(ChronoField.YEAR, 4)
            .appendPattern("-MM-dd[ ")
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[XXX]]")
            .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
            .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private GivenTime() {}

    /**
     * A time without an offset is in UTC, so that all nodes read it alike. Numbers are rejected: their unit would be a guess.
     *
     * @param what names the value in the error
     * @throws UserException BAD_ARGUMENTS (36)
     */
    public static Instant parse(String what, String text) {
        Instant time;
        try {
            time = OffsetDateTime.parse(text.replace('T', ' '), TIME).toInstant();
        } catch (DateTimeParseException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    what + " must be a time such as '2026-01-31 12:00:00' (UTC) or"
                            + " '2026-01-31 12:00:00.250+02:00', not '" + text + "'",
                    e);
        }
        if (time.isBefore(Instant.EPOCH)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, what + " '" + text + "' is before 1970");
        }
        return time;
    }
}
