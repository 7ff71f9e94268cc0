package io.millrace.ingest.produce;

import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * One message for a topic. Nobody changes its arrays or its list.
 *
 * @param value       null for a tombstone
 * @param timestampMs null for the time of sending
 */
record OutgoingMessage(byte @Nullable [] key, byte @Nullable [] value, @Nullable Long timestampMs,
        List<Header> headers) {

    /** Of key, value and headers. */
    long sizeBytes() {
        long size = (key == null ? 0L : key.length) + (value == null ? 0 : value.length);
        for (int i = 0; i < headers.size(); i++) {
            size += 2L + headers.get(i).key().length() + headers.get(i).value().length; // 2 for the lengths
        }
        return size;
    }
}
