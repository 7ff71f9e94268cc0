package io.millrace.formats.debezium;

import org.jspecify.annotations.Nullable;

/** The parts of a Kafka message, other than its value, that the format Debezium needs to decode a change. */
public interface KafkaMessage {
    String topic();

    long offset();

    /** Returns the message's timestamp in milliseconds since 1970, or a negative number if the message has none. */
    long timestampMs();

    byte[] keyBytes();

    int keyAt();

    /** Returns the length of the message's key in bytes, or 0 if the message has no key. */
    int keyLength();

    /**
     * Returns the value of the message's last header with this name. The result is null if there is no such header, or its value is empty.
     */
    byte @Nullable [] header(String name);
}
