package io.millrace.ingest.settings;

import io.millrace.values.calendar.GivenTime;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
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

    /** {@code settings} gives the text of a setting, or an empty one. */
    static PositionSettings parse(UnaryOperator<String> settings) {
        String start = settings.apply("kafka_start_timestamp");
        return new PositionSettings(policy("kafka_auto_offset_reset", settings), policy("kafka_gap_policy", settings),
                start.isEmpty() ? Optional.empty() : Optional.of(GivenTime.parse("kafka_start_timestamp", start)));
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
}
