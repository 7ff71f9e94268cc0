package io.millrace.ingest.seek;

import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;

/**
 * What to move, and where.
 *
 * @param topic          empty for all topics of the table
 * @param topicPartition empty for all partitions of these topics
 */
public record SeekCommand(Optional<String> topic, OptionalInt topicPartition, SeekTarget target) {
    boolean covers(TopicPartition partition) {
        return topic.orElse(partition.topic()).equals(partition.topic())
                && topicPartition.orElse(partition.partition()) == partition.partition();
    }
}
