package io.millrace.formats.debezium;

import org.jspecify.annotations.Nullable;

/** What a change needs of its Kafka message, beside the value. */
public interface KafkaMessage {
    String topic();

    long offset();

    /** Milliseconds since 1970; negative if it has none. */
    long timestampMs();

    byte[] keyBytes();

    int keyAt();

    /** 0 without a key. */
    int keyLength();

    /** The value of the last header of that name; null if there is none, or it is empty. */
    byte @Nullable [] header(String name);
}
