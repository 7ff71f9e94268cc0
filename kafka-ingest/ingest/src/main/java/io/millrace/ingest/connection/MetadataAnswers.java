package io.millrace.ingest.connection;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/**
 * What several brokers have answered to one metadata request. A broker that is cut off from its cluster repeats what it knew last,
 * so the answers may differ. Immutable.
 */
public final class MetadataAnswers {
    /** The most credible first. */
    private final List<BrokerAnswer> all;

    private record BrokerAnswer(Node broker, MetadataResponse answer, long listedByCount, long epochSum) {}

    /** A broker that the others no longer list has been fenced. Among equals, the one that knows of more elections is newer. */
    public MetadataAnswers(Map<Node, MetadataResponse> answers) {
        this.all = answers.entrySet()
                .stream()
                .map(each -> new BrokerAnswer(each.getKey(), each.getValue(),
                        listedByCount(each.getKey(), answers.values()),
                        epochSum(each.getValue())))
                .sorted(Comparator.comparingLong(BrokerAnswer::listedByCount)
                        .thenComparingLong(BrokerAnswer::epochSum)
                        .reversed())
                .toList();
    }

    private static long listedByCount(Node broker, Collection<MetadataResponse> answers) {
        return answers.stream().filter(answer -> answer.brokersById().containsKey(broker.id())).count();
    }

    private static long epochSum(MetadataResponse answer) {
        return answer.topicMetadata()
                .stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .mapToLong(partition -> 1L + partition.leaderEpoch.orElse(0))
                .sum();
    }

    /** Empty if nobody has answered. */
    public Optional<Node> mostCredible() {
        return all.stream().findFirst().map(BrokerAnswer::broker);
    }

    /** The cluster, as the most credible broker lists it. */
    public List<Node> brokers() {
        return all.stream()
                .limit(1)
                .flatMap(first -> first.answer().brokers().stream())
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
    }

    /** Whether that broker has answered. */
    public boolean includes(int brokerId) {
        return all.stream().anyMatch(each -> each.broker().id() == brokerId);
    }

    /** Kafka's own topics, which no pattern finds. */
    public Set<String> internalTopics() {
        return all.stream()
                .flatMap(each -> each.answer().topicMetadata().stream())
                .filter(TopicMetadata::isInternal)
                .map(TopicMetadata::topic)
                .collect(Collectors.toSet());
    }

    /** The leader of the highest epoch. The most credible broker decides which topics exist, and what their ids are. */
    public Map<TopicPartition, PartitionLeader> leaders() {
        Map<String, Uuid> topicIds = new HashMap<>();
        all.stream()
                .limit(1)
                .flatMap(first -> first.answer().topicMetadata().stream())
                .forEach(topic -> topicIds.put(topic.topic(), topic.topicId()));
        Map<TopicPartition, PartitionLeader> leaders = new HashMap<>();
        for (BrokerAnswer brokerAnswer : all) {
            MetadataResponse answer = brokerAnswer.answer();
            for (TopicMetadata topic : answer.topicMetadata()) {
                if (topic.topicId().equals(topicIds.get(topic.topic()))) {
                    for (var partition : topic.partitionMetadata()) {
                        int epoch = answer.hasReliableLeaderEpochs() ? partition.leaderEpoch.orElse(-1) : -1;
                        leaders.merge(partition.topicPartition,
                                new PartitionLeader(topic.topicId(), epoch,
                                        partition.leaderId.map(answer.brokersById()::get)),
                                (known, told) -> told.epoch() > known.epoch() ? told : known);
                    }
                }
            }
        }
        return leaders;
    }
}
