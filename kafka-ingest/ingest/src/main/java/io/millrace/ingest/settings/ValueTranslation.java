package io.millrace.ingest.settings;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Set;

/** librdkafka's values as the Java client takes them, where the two differ. Names are librdkafka's. */
public final class ValueTranslation {
    private static final Set<String> BOOLEANS = Set.of("check.crcs", "allow.auto.create.topics", "enable.idempotence",
            "enable.metrics.push");
    /** 24 days, the longest time that all of the client's settings take. */
    private static final String ENDLESS_MS = Integer.toString(Integer.MAX_VALUE);

    private ValueTranslation() {}

    static String of(String name, String value) {
        if (BOOLEANS.contains(name)) {
            return Boolean.toString(bool(name, value));
        }
        return switch (name) {
            // 0 is for ever.
            case "message.timeout.ms", "delivery.timeout.ms" -> whole(name, value) == 0 ? ENDLESS_MS : value;
            // 0 and -1 are never; the Java client would ask without a pause, or refuse it.
            case "topic.metadata.refresh.interval.ms" -> whole(name, value) <= 0 ? ENDLESS_MS : value;
            // 0 is never; the Java client would close at once.
            case "connections.max.idle.ms" -> whole(name, value) == 0 ? "-1" : value;
            // 0 is the operating system's choice.
            case "socket.send.buffer.bytes", "socket.receive.buffer.bytes" -> whole(name, value) == 0 ? "-1" : value;
            case "linger.ms", "queue.buffering.max.ms" -> upwards(name, value);
            case "receive.message.max.bytes" -> within(name, value, 1000, Integer.MAX_VALUE);
            case "queued.max.messages.kbytes" -> within(name, value, 1, 2_097_151);
            case "ssl.cipher.suites" -> CipherSuites.of(value);
            case "acks", "request.required.acks" -> acks(name, value);
            default -> value;
        };
    }

    static boolean bool(String name, String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "true", "t", "1" -> true;
            case "false", "f", "0" -> false;
            default -> throw KafkaClientConfig.invalid(name, "cannot be '" + value + "': expected true or false");
        };
    }

    public static long whole(String name, String value) {
        try {
            return Long.parseLong(value.strip());
        } catch (NumberFormatException e) {
            throw KafkaClientConfig.invalid(name, "cannot be '" + value + "': expected a whole number");
        }
    }

    private static String within(String name, String value, long least, long most) {
        long number = whole(name, value);
        if (number < least || number > most) {
            throw KafkaClientConfig.invalid(name, "cannot be " + number + ": expected " + least + " to " + most);
        }
        return Long.toString(number);
    }

    /** librdkafka has parts of a millisecond here. */
    private static String upwards(String name, String value) {
        try {
            return new BigDecimal(value.strip()).setScale(0, RoundingMode.CEILING).toPlainString();
        } catch (NumberFormatException e) {
            throw KafkaClientConfig.invalid(name, "cannot be '" + value + "': expected a number of milliseconds");
        }
    }

    private static String acks(String name, String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "all", "-1" -> "all";
            case "0" -> "0";
            case "1" -> "1";
            default -> throw KafkaClientConfig.invalid(name, "cannot be '" + value + "': expected 0, 1 or all");
        };
    }
}
