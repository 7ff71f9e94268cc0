package io.millrace.ingest.block;

import io.millrace.formats.debezium.KafkaMessage;
import io.millrace.ingest.fetch.Message;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A message as formats see it. Valid as long as its content. */
public record ChangeMessage(String topic, Message content) implements KafkaMessage {
    @Override
    public long offset() {
        return content.offset();
    }

    @Override
    public long timestampMs() {
        return content.timestampMs();
    }

    @Override
    public byte[] keyBytes() {
        return content.keyBytes();
    }

    @Override
    public int keyAt() {
        return content.keyAt();
    }

    @Override
    public int keyLength() {
        return content.keyLength();
    }

    /** An empty one is none, since a dead letter keeps a null value as an empty one. */
    @Override
    public byte @Nullable [] header(String name) {
        List<Header> headers = content.headers();
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (headers.get(i).key().equals(name)) {
                byte[] value = headers.get(i).value();
                return value == null || value.length == 0 ? null : value;
            }
        }
        return null;
    }
}
