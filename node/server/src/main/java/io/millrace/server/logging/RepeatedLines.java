package io.millrace.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits equal log lines of Kafka's clients to one a minute. As long as a topic is missing or a password is wrong they log it at each try,
 * one a second, and nothing else would be found in the log. Lines that differ only in numbers that stand alone, such as a request's, are
 * the same; {@code events-1} and {@code 10.0.0.1} are names. Used by all threads.
 */
final class RepeatedLines extends TurboFilter {
    private static final Duration PAUSE = Duration.ofMinutes(1);
    private static final int REMEMBERED = 200;
    private static final Pattern LONE_NUMBER = Pattern.compile("(?<![\\w.:/-])-?[0-9]+(?![\\w.:/-])");

    private final InstantSource clock;
    private final Map<String, Instant> told = new LinkedHashMap<>();

    RepeatedLines(InstantSource clock) {
        this.clock = clock;
    }

    /** {@code text} is null when somebody only asks whether the level is on. */
    @Override
    public FilterReply decide(@Nullable Marker marker, Logger logger, Level level, @Nullable String text,
            Object @Nullable [] arguments, @Nullable Throwable thrown) {
        if (text == null || !level.isGreaterOrEqual(Level.WARN) || !logger.getName().startsWith("org.apache.kafka.")) {
            return FilterReply.NEUTRAL;
        }
        String line = arguments == null ? text : text + Arrays.toString(arguments);
        return isNew(LONE_NUMBER.matcher(line).replaceAll("0")) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized boolean isNew(String line) {
        Instant now = clock.instant();
        Instant before = told.get(line);
        if (before != null && now.isBefore(before.plus(PAUSE))) {
            return false;
        }
        told.remove(line);
        told.put(line, now);
        if (told.size() > REMEMBERED) {
            told.remove(told.keySet().iterator().next());
        }
        return true;
    }
}
