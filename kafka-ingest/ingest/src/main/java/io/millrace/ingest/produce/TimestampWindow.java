package io.millrace.ingest.produce;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The timestamps that a topic takes, as distances from the present.
 *
 * @param beforeMs how old a timestamp may be
 * @param afterMs  how far ahead
 */
record TimestampWindow(long beforeMs, long afterMs) {
    static final TimestampWindow ANY = new TimestampWindow(Long.MAX_VALUE, Long.MAX_VALUE);
    static final String BEFORE = "message.timestamp.before.max.ms";
    static final String AFTER = "message.timestamp.after.max.ms";
    /** Stands for both until Kafka 3.6, and until 3.9 for those that are not set. */
    static final String DIFFERENCE = "message.timestamp.difference.max.ms";
    private static final List<Duration> USUAL_AHEAD = List.of(Duration.ofHours(1), Duration.ofMinutes(1));
    private static final List<Duration> USUAL_AGES = List.of(Duration.ofDays(365), Duration.ofDays(30),
            Duration.ofDays(7),
            Duration.ofDays(1), Duration.ofHours(1), Duration.ofMinutes(1));

    static TimestampWindow of(Map<String, String> topicSettings) {
        if (topicSettings.getOrDefault("message.timestamp.type", "").equals("LogAppendTime")) {
            return ANY;
        }
        return new TimestampWindow(limit(topicSettings, BEFORE), limit(topicSettings, AFTER));
    }

    private static long limit(Map<String, String> settings, String name) {
        return Stream.of(name, DIFFERENCE)
                .map(settings::get)
                .filter(Objects::nonNull)
                .mapToLong(Long::parseLong)
                .filter(ms -> ms >= 0 && ms < Long.MAX_VALUE)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** Kafka's client takes no negative timestamp, whatever the topic says. */
    boolean contains(long timestampMs, long nowMs) {
        return timestampMs >= 0 && nowMs - timestampMs <= beforeMs && timestampMs - nowMs <= afterMs;
    }

    TimestampWindow and(TimestampWindow other) {
        return new TimestampWindow(Math.min(beforeMs, other.beforeMs), Math.min(afterMs, other.afterMs));
    }

    /**
     * The next window to try after the brokers refused timestamps inside this one. They do not say which, so it is the first of the
     * likely windows that leaves some out: first a margin for clocks and for time on the way, then the usual limits, last the present.
     *
     * @param refused the smallest window around what was sent
     * @param rules   as far as the topic tells them
     * @return empty if no window leaves anything out
     */
    Optional<TimestampWindow> narrowedAfter(TimestampWindow refused, TimestampWindow rules) {
        return Stream.of(
                Stream.of(new TimestampWindow(withMargin(rules.beforeMs), withMargin(rules.afterMs))),
                USUAL_AHEAD.stream().map(ahead -> new TimestampWindow(beforeMs, withMargin(ahead.toMillis()))),
                USUAL_AGES.stream().map(age -> new TimestampWindow(withMargin(age.toMillis()), afterMs)),
                Stream.of(new TimestampWindow(0, 0)))
                .flatMap(windows -> windows)
                .map(this::and)
                .filter(window -> refused.beforeMs > window.beforeMs || refused.afterMs > window.afterMs)
                .findFirst();
    }

    private static long withMargin(long limitMs) {
        return limitMs == Long.MAX_VALUE ? limitMs : limitMs - limitMs / 20;
    }

    /** Why a timestamp is outside the window, naming the topic's setting. */
    String whyNot(long timestampMs, long nowMs) {
        if (timestampMs < 0) {
            return "before 1970";
        }
        boolean isAhead = timestampMs > nowMs;
        return (isAhead ? "further ahead than " + AFTER + " = " + afterMs : "older than " + BEFORE + " = " + beforeMs)
                + " allows"
                + (beforeMs == afterMs ? " (" + DIFFERENCE + " before Kafka 3.6)" : "");
    }
}
