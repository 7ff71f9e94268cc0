package io.millrace.ingest.pin;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Step 1, as a plug-in for both kinds of members. Kafka's library makes it by its class name. Owned by the member's thread. */
public final class ShardAssignor implements ConsumerPartitionAssignor, Configurable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAssignor.class);
    private static final String PROPERTY = "millrace.shard.assignor";
    /** The nodes start a new table at about the same time. The first to join must not pin a whole backlog to its shard. */
    private static final Duration GATHERING = Duration.ofSeconds(10);

    private @Nullable Given given;

    /** @param plain the assignor to use while no member has a shard constraint */
    private record Given(Pins pins, ConsumerPartitionAssignor plain, Deadline gathering) {}

    /** Puts this assignor before the configured ones, which the group falls back on while some member lacks it. */
    public static void offerIn(Map<String, Object> properties, Pins pins) {
        List<String> configured = ((List<?>) Objects
                .requireNonNull(properties.get(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG))).stream()
                .map(String::valueOf)
                .toList();
        properties.put(PROPERTY,
                new Given(pins, ConsumerPartitionAssignor.getAssignorInstances(configured, Map.of()).getFirst(),
                        Deadline.after(pins.ticker(), GATHERING)));
        properties.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
                Stream.concat(Stream.of(ShardAssignor.class.getName()), configured.stream()).toList());
    }

    @Override
    public void configure(Map<String, ?> properties) {
        given = (Given) properties.get(PROPERTY);
    }

    private Given given() {
        return Objects.requireNonNull(given, "not configured");
    }

    @Override
    public String name() {
        return "millrace-shards";
    }

    @Override
    public List<RebalanceProtocol> supportedProtocols() {
        return List.of(RebalanceProtocol.COOPERATIVE, RebalanceProtocol.EAGER);
    }

    @Override
    public ByteBuffer subscriptionUserData(Set<String> topics) {
        return ByteBuffer.wrap(MemberTerms.CODEC.encode(given().pins().rule().terms()));
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        List<ShardBalance.Member> members = group.groupSubscription()
                .entrySet()
                .stream()
                .map(each -> member(each.getKey(), each.getValue()))
                .toList();
        if (members.stream().allMatch(member -> member.terms().isFree())) {
            return given().plain().assign(cluster, withoutTerms(group));
        }
        Set<String> pinned = topicsOf(members.stream().filter(member -> member.terms().isPinned()));
        boolean isGathering = !given().gathering().isPassed()
                && !members.stream()
                        .map(member -> member.terms().shard())
                        .toList()
                        .containsAll(given().pins().rule().expectedShards());
        Set<TopicPartition> owned = members.stream()
                .flatMap(member -> member.owned().stream())
                .collect(Collectors.toSet());
        List<TopicPartition> partitions = new ArrayList<>();
        Map<TopicPartition, String> homes = new HashMap<>();
        for (String topic : topicsOf(members.stream())) {
            List<Integer> numbers = cluster.partitionsForTopic(topic)
                    .stream()
                    .map(PartitionInfo::partition)
                    .sorted()
                    .toList();
            if (pinned.contains(topic)) {
                homes.putAll(homes(cluster, topic, numbers));
            }
            // What is held back is assigned when the others join, or when it is found without an owner.
            numbers.stream()
                    .map(number -> new TopicPartition(topic, number))
                    .filter(each -> !isGathering || !pinned.contains(topic) || homes.containsKey(each)
                            || owned.contains(each))
                    .forEach(partitions::add);
        }
        Map<String, Assignment> assigned = new HashMap<>();
        ShardBalance.assign(members, partitions, homes).forEach((id, share) -> assigned.put(id, new Assignment(share)));
        return new GroupAssignment(assigned);
    }

    private Map<TopicPartition, String> homes(Cluster cluster, String topic, List<Integer> numbers) {
        try {
            return given().pins()
                    .homes(Objects.requireNonNullElse(cluster.clusterResource().clusterId(), ""), topic, numbers);
        } catch (RetriableException | CorruptionException e) {
            LOG.warn(
                    "The shards of topic {} are not known; a member that gets a wrong topic partition will ask for a rebalance: {}",
                    topic, e.getMessage());
            return Map.of();
        }
    }

    private static ShardBalance.Member member(String id, Subscription subscription) {
        return new ShardBalance.Member(id, Set.copyOf(subscription.topics()),
                Set.copyOf(subscription.ownedPartitions()),
                subscription.generationId().orElse(-1),
                MemberTerms.CODEC.parse(StandardCharsets.UTF_8.decode(subscription.userData().duplicate()).toString(),
                        "of group member " + id));
    }

    private static Set<String> topicsOf(Stream<ShardBalance.Member> members) {
        return members.flatMap(member -> member.topics().stream()).collect(Collectors.toCollection(TreeSet::new));
    }

    private static GroupSubscription withoutTerms(GroupSubscription group) {
        Map<String, Subscription> plain = new HashMap<>();
        group.groupSubscription().forEach((id, told) -> {
            Subscription copy = new Subscription(told.topics(), null, told.ownedPartitions(),
                    told.generationId().orElse(-1),
                    told.rackId());
            copy.setGroupInstanceId(told.groupInstanceId());
            plain.put(id, copy);
        });
        return new GroupSubscription(plain);
    }
}
