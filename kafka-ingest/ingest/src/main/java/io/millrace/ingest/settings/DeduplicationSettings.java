package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;

/**
 * Which rows of a Kafka table are repeats.
 *
 * @param key    an SQL expression, as it was written
 * @param window rows with one key are the same event if their messages' timestamps differ by less
 */
public record DeduplicationSettings(String key, Duration window) {
    public static final String KEY = "kafka_deduplicate_by";
    public static final String WINDOW = "kafka_deduplicate_window_seconds";
    public static final Duration DEFAULT_WINDOW = Duration.ofHours(1);

    private static final Duration LONGEST_WINDOW = Duration.ofDays(3660);

    /** @throws UserException BAD_ARGUMENTS (36) */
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
