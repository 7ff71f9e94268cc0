package io.millrace.ingest.group;

import org.apache.kafka.common.errors.UnsupportedVersionException;

/** The brokers are older than Kafka 3.1, so Kafka's own consumer has to be the member. */
public final class OldBrokersException extends UnsupportedVersionException {
    OldBrokersException() {
        super("the brokers do not fetch by topic id");
    }
}
