package io.millrace.ingest.settings;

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
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Where a table starts to read, and where it continues when offsets are gone.
 *
 * @param autoOffsetReset {@code earliest}, {@code latest} or {@code none}; empty if the {@code kafka} section decides
 * @param gapPolicy       the same values; empty to follow {@code autoOffsetReset}
 * @param startTime       where a group without offsets starts
 */
public record PositionSettings(String autoOffsetReset, String gapPolicy, Optional<Instant> startTime) {
    public static final PositionSettings NONE = new PositionSettings("", "", Optional.empty());

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendValue(ChronoField.YEAR, 4)
            .appendPattern("-MM-dd[ ")
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[XXX]]")
            .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
            .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    /** {@code settings} gives the text of a setting, or an empty one. */
    static PositionSettings parse(UnaryOperator<String> settings) {
        String start = settings.apply("kafka_start_timestamp");
        return new PositionSettings(policy("kafka_auto_offset_reset", settings), policy("kafka_gap_policy", settings),
                start.isEmpty() ? Optional.empty() : Optional.of(parseTime("kafka_start_timestamp", start)));
    }

    private static String policy(String name, UnaryOperator<String> settings) {
        String value = settings.apply(name);
        return value.isEmpty() ? ""
                : policyNamed(value).orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Unknown " + name + " '" + value + "'. Must be one of ['earliest', 'latest', 'error']"));
    }

    /** Translates librdkafka's names. */
    static Optional<String> policyNamed(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "smallest", "earliest", "beginning" -> Optional.of("earliest");
            case "largest", "latest", "end" -> Optional.of("latest");
            case "error", "none" -> Optional.of("none");
            default -> Optional.empty();
        };
    }

    /**
     * A time without an offset is in UTC, so that all nodes read it alike. Numbers are rejected: their unit would be a guess.
     *
     * @param what names the value in the error
     * @throws UserException BAD_ARGUMENTS (36)
     */
    public static Instant parseTime(String what, String text) {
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
