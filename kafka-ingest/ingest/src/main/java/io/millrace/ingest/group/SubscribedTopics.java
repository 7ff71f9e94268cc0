package io.millrace.ingest.group;

import io.millrace.ingest.settings.TopicPattern;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.requests.MetadataRequest;

/** The topics that a member wants, and those that it assigns as the leader. Owned by the member's thread, but for {@link #isOutOfSync}. */
final class SubscribedTopics {
    private final GroupRequests requests;
    private final Predicate<String> isWanted;
    private final boolean hasPattern;
    private final boolean mayCreate;
    private Set<String> wanted;
    /** The partition counts that this member assigned as the leader; 0 for a missing topic. */
    private Map<String, Integer> led = Map.of();
    private Set<String> forbidden = Set.of();
    private boolean hasMissing;
    /** Of the wanted topics, at the last answer. */
    private volatile Map<TopicPartition, PartitionInfo> partitions = Map.of();

    SubscribedTopics(GroupRequests requests, Collection<String> listed, boolean mayCreate) {
        this.requests = requests;
        this.isWanted = TopicPattern.of(listed).asMatchPredicate();
        this.hasPattern = listed.stream().anyMatch(TopicPattern::isPattern);
        this.mayCreate = mayCreate;
        this.wanted = hasPattern ? Set.of() : Set.copyOf(listed);
    }

    Set<String> wanted() {
        return wanted;
    }

    boolean accepts(TopicPartition partition) {
        return isWanted.test(partition.topic());
    }

    Set<TopicPartition> partitions() {
        return partitions.keySet();
    }

    boolean isOutOfSync(TopicPartition partition, int brokerId) {
        PartitionInfo known = partitions.get(partition);
        return known != null && Stream.concat(Stream.ofNullable(known.leader()), Stream.of(known.inSyncReplicas()))
                .noneMatch(replica -> replica.id() == brokerId);
    }

    boolean hasMissing() {
        return hasMissing;
    }

    Set<String> forbidden() {
        return forbidden;
    }

    /** Asks for the topics. Returns whether they have changed so that the group must assign again. */
    boolean refresh() {
        Cluster cluster = describe(led.keySet());
        Set<String> before = wanted;
        if (hasPattern) {
            wanted = matching(cluster);
        }
        return !wanted.equals(before) || !led.equals(partitionCounts(cluster, led.keySet()));
    }

    private Set<String> matching(Cluster cluster) {
        return cluster.topics()
                .stream()
                .filter(isWanted)
                .filter(topic -> !cluster.internalTopics().contains(topic))
                .collect(Collectors.toSet());
    }

    /** Returns what the leader assigns, and watches it from now on. */
    Cluster lead(Collection<Subscription> members) {
        Set<String> topics = members.stream().flatMap(member -> member.topics().stream()).collect(Collectors.toSet());
        Cluster cluster = describe(topics);
        led = partitionCounts(cluster, topics);
        return cluster;
    }

    void stopLeading() {
        led = Map.of();
    }

    private Cluster describe(Set<String> others) {
        List<String> topics = Stream.concat(wanted.stream(), others.stream()).distinct().toList();
        Cluster cluster = requests.metadata(hasPattern ? MetadataRequest.Builder.allTopics()
                : MetadataRequest.Builder.forTopicNames(topics, mayCreate)).buildCluster();
        if (!Collections.disjoint(cluster.invalidTopics(), wanted)) {
            throw new InvalidTopicException(cluster.invalidTopics());
        }
        partitions = (hasPattern ? matching(cluster) : wanted).stream()
                .flatMap(topic -> cluster.partitionsForTopic(topic).stream())
                .collect(Collectors.toMap(each -> new TopicPartition(each.topic(), each.partition()), each -> each));
        forbidden = cluster.unauthorizedTopics();
        hasMissing = !hasPattern && !cluster.topics().containsAll(topics);
        return cluster;
    }

    private static Map<String, Integer> partitionCounts(Cluster cluster, Set<String> topics) {
        return topics.stream()
                .collect(Collectors.toMap(topic -> topic, topic -> cluster.partitionsForTopic(topic).size()));
    }
}
