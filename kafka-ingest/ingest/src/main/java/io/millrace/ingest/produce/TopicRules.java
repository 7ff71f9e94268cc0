package io.millrace.ingest.produce;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * Which messages a topic takes.
 *
 * @param maxBytes {@code max.message.bytes}, after compression
 */
record TopicRules(long maxBytes, boolean isCompacted, TimestampWindow timestamps) {
    static final TopicRules UNKNOWN = new TopicRules(Long.MAX_VALUE, false, TimestampWindow.ANY);
    /** What Kafka adds to a single message, at most, and the header that keeps a timestamp which is replaced. */
    private static final int FRAME_BYTES = 128;

    /** Why one of the {@link PackedMessages} would be refused by the topic, or by a producer with these properties. */
    Optional<UserException> refusal(String topic, Block packed, Map<String, Object> producer) {
        boolean isCompressed = !producer.getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none").equals("none");
        long limitBytes = Math.min(ProducerProperties.maxMessageBytes(producer),
                isCompressed ? Long.MAX_VALUE : maxBytes);
        long sizeBytes = (long) PackedMessages.largestBytes(packed) + FRAME_BYTES;
        if (sizeBytes > limitBytes) {
            return Optional.of(new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                    "A message for topic " + topic + " needs " + sizeBytes
                            + " bytes, and the limit is " + limitBytes + ". Raise "
                            + (limitBytes == maxBytes ? "the topic's max.message.bytes"
                                    : "message_max_bytes in the <kafka> section")));
        }
        if (isCompacted && !PackedMessages.allHaveKeys(packed)) {
            return Optional.of(new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Topic " + topic
                            + " is compacted, so its messages need keys. Add a column _key String to the Kafka table"));
        }
        return Optional.empty();
    }
}
