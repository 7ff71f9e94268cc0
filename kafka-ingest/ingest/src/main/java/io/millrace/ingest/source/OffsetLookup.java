package io.millrace.ingest.source;

import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.Lane;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** Asks leaders for offsets. Owned by the consumer's thread. */
final class OffsetLookup {
    private static final long LEADERS_KEPT_NS = Duration.ofSeconds(2).toNanos();

    private final KnownBrokers brokers;
    private final IsolationLevel isolation;
    /** Kept for a series of requests, such as those about the topic partitions of one assignment. */
    private final Map<TopicPartition, Leader> leaders = new HashMap<>();
    private long clearedNs = System.nanoTime();

    private record Leader(Node node, int epoch) {}

    OffsetLookup(KnownBrokers brokers, IsolationLevel isolation) {
        this.brokers = brokers;
        this.isolation = isolation;
    }

    /** The first offsets at or after a Unix time, or one of Kafka's special times. Absent where there is none. */
    Map<TopicPartition, Long> at(Collection<TopicPartition> partitions, long timeMs, Duration timeout) {
        if (System.nanoTime() - clearedNs > LEADERS_KEPT_NS) {
            leaders.clear();
            clearedNs = System.nanoTime();
        }
        return brokers.retrying(timeout, once -> {
            try {
                return ask(partitions, timeMs, once);
            } catch (RetriableException e) {
                leaders.clear();
                if (e instanceof InvalidMetadataException) {
                    brokers.preferAnother();
                }
                throw e;
            }
        });
    }

    private Map<TopicPartition, Long> ask(Collection<TopicPartition> partitions, long timeMs, Duration timeout) {
        Map<Node, Map<TopicPartition, ListOffsetsPartition>> questions = new HashMap<>();
        for (TopicPartition partition : partitions) {
            Leader leader = leaderOf(partition, timeout);
            questions.computeIfAbsent(leader.node(), _ -> new HashMap<>())
                    .put(partition,
                            new ListOffsetsPartition().setPartitionIndex(partition.partition())
                                    .setCurrentLeaderEpoch(leader.epoch())
                                    .setTimestamp(timeMs));
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        questions.forEach((node, asked) -> {
            var request = ListOffsetsRequest.Builder.forConsumer(true, isolation)
                    .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(asked))
                    .setTimeoutMs((int) timeout.toMillis());
            for (var topic : ((ListOffsetsResponse) brokers.ask(node, Lane.QUESTIONS, request, timeout)).topics()) {
                for (var found : topic.partitions()) {
                    Errors.forCode(found.errorCode()).maybeThrow();
                    if (found.offset() >= 0) {
                        offsets.put(new TopicPartition(topic.name(), found.partitionIndex()), found.offset());
                    }
                }
            }
        });
        return offsets;
    }

    private Leader leaderOf(TopicPartition partition, Duration timeout) {
        if (!leaders.containsKey(partition)) {
            var answer = (MetadataResponse) brokers
                    .askAny(MetadataRequest.Builder.forTopicNames(List.of(partition.topic()), false), timeout);
            for (var topic : answer.topicMetadata()) {
                topic.error().maybeThrow();
                topic.partitionMetadata()
                        .forEach(each -> each.leaderId.map(answer.brokersById()::get)
                                .ifPresent(node -> leaders.put(each.topicPartition,
                                        new Leader(node, each.leaderEpoch.orElse(-1)))));
            }
        }
        Leader leader = leaders.get(partition);
        if (leader == null) {
            throw new LeaderNotAvailableException(partition + " has no leader");
        }
        return leader;
    }
}
