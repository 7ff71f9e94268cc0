package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The settings with which a mirror is compared with its source.
 *
 * @param source the named collection with the connection; empty if the mirror has none
 * @param interval between two verifications that nobody has asked for; zero for none but the first, and those after schema changes
 * @param repairs whether those verifications mend what differs
 * @param rowsPerSecond the most rows to read from the source, 0 for no limit; empty if it is not set
 * @param timeout how long a verification waits for the connector and the mirror to catch up
 */
public record VerificationSettings(String source, Duration interval, boolean repairs, OptionalLong rowsPerSecond,
        Duration timeout) {

    public static final String SOURCE = "kafka_mirror_source";
    private static final String INTERVAL = "kafka_mirror_verify_interval_seconds";
    private static final String REPAIR = "kafka_mirror_repair";
    private static final String RATE = "kafka_mirror_verify_rows_per_second";
    private static final String TIMEOUT = "kafka_mirror_verify_timeout_seconds";
    public static final List<String> NAMES = List.of(SOURCE, INTERVAL, REPAIR, RATE, TIMEOUT);

    private static final long USUAL_INTERVAL_SECONDS = 86_400;
    /** Kafka Connect stores its offsets once a minute, and PostgreSQL's connector confirms them only then. */
    private static final long USUAL_TIMEOUT_SECONDS = 150;

    /** @param text of a setting by its name; empty if it is not given */
    public static VerificationSettings parse(UnaryOperator<String> text) {
        String repair = text.apply(REPAIR);
        if (!repair.matches("(?i)|0|1|false|true")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, REPAIR + " is 0 or 1, not " + repair);
        }
        return new VerificationSettings(text.apply(SOURCE),
                Duration.ofSeconds(number(INTERVAL, text).orElse(USUAL_INTERVAL_SECONDS)),
                repair.matches("(?i)1|true"), number(RATE, text),
                Duration.ofSeconds(number(TIMEOUT, text).orElse(USUAL_TIMEOUT_SECONDS)));
    }

    private static OptionalLong number(String name, UnaryOperator<String> text) {
        String given = text.apply(name);
        if (!given.matches("\\d{0,9}")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    name + " is a whole number from 0 to 999999999, not " + given);
        }
        return given.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(given));
    }
}
