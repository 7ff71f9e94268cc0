package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.PartitionLeader;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A topic partition that was read to its end, as its reader knows it. */
public record LogEnd(TopicPartition partition, Uuid topicId, Node broker, Optional<Integer> leaderEpoch,
        LogBounds bounds) {
    /** Whether there has been an election since. */
    public boolean isOlderThan(PartitionLeader leader) {
        return leader.topicId().equals(topicId) && leaderEpoch.filter(epoch -> epoch < leader.epoch()).isPresent();
    }
}
