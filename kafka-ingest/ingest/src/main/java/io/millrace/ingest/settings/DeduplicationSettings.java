package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings by which a Kafka table recognises and drops repeated events: {@code kafka_deduplicate_by} and its window of time.
 *
 * @param key the SQL expression that computes the key of a row, as the user wrote it
 * @param window two rows with the same key are the same event if the timestamps of their messages differ by less than this duration
 */
public record DeduplicationSettings(String key, Duration window) {
    public static final String KEY = "kafka_deduplicate_by";
    public static final String WINDOW = "kafka_deduplicate_window_seconds";
    public static final Duration DEFAULT_WINDOW = Duration.ofHours(1);

    private static final Duration LONGEST_WINDOW = Duration.ofDays(3660);

    /**
     * Validates the two settings. The result is empty if the key is blank, which turns deduplication off.
     *
     * @throws UserException BAD_ARGUMENTS (36) if the window is out of range, or is set without a key
     */
    static Optional<DeduplicationSettings> parse(String key, Optional<Long> windowSeconds) {
        long seconds = windowSeconds.orElse(DEFAULT_WINDOW.toSeconds());
        if (seconds < 1 || seconds > LONGEST_WINDOW.toSeconds()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, WINDOW + " must be between 1 and "
                    + LONGEST_WINDOW.toSeconds() + ", not " + Long.toUnsignedString(seconds));
        }
        if (key.isBlank() && windowSeconds.isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    WINDOW + " has no effect without " + KEY + ". Set both, or reset both");
        }
        return key.isBlank() ? Optional.empty()
                : Optional.of(new DeduplicationSettings(key, Duration.ofSeconds(seconds)));
    }
}
