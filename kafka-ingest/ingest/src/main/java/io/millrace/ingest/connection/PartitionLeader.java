package io.millrace.ingest.connection;

import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/**
 * Who leads a topic partition, as some broker says.
 *
 * @param topicId zero if the brokers report none
 * @param epoch   negative if the brokers report none
 * @param node    empty while nobody leads
 */
public record PartitionLeader(Uuid topicId, int epoch, Optional<Node> node) {}
