package io.millrace.ingest.group;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.RebalanceProtocol;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.utils.Utils;

/** Kafka's own assignors, and the bytes that members exchange for them. Owned by the member's thread. */
final class Assignors {
    private final List<ConsumerPartitionAssignor> all;
    private final String group;
    private final Optional<String> rack;

    Assignors(ConsumerConfig config) {
        this.all = ConsumerPartitionAssignor.getAssignorInstances(
                config.getList(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG), config.originals());
        this.group = config.getString(ConsumerConfig.GROUP_ID_CONFIG);
        this.rack = Optional.of(config.getString(ConsumerConfig.CLIENT_RACK_CONFIG)).filter(name -> !name.isEmpty());
    }

    /** Whether a member keeps its topic partitions while it joins again. */
    boolean areCooperative() {
        return all.stream().allMatch(each -> each.supportedProtocols().contains(RebalanceProtocol.COOPERATIVE));
    }

    JoinGroupRequestProtocolCollection offer(Set<String> topics, Set<TopicPartition> owned, Generation generation) {
        JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
        for (ConsumerPartitionAssignor each : all) {
            Subscription subscription = new Subscription(new ArrayList<>(topics), each.subscriptionUserData(topics),
                    new ArrayList<>(owned), generation.number(), rack);
            protocols.add(new JoinGroupRequestProtocol().setName(each.name())
                    .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription))));
        }
        return protocols;
    }

    /** By member id. */
    static Map<String, Subscription> subscriptions(List<JoinGroupResponseMember> members) {
        Map<String, Subscription> subscriptions = new HashMap<>();
        for (JoinGroupResponseMember member : members) {
            Subscription subscription = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.metadata()));
            subscription.setGroupInstanceId(Optional.ofNullable(member.groupInstanceId()));
            subscriptions.put(member.memberId(), subscription);
        }
        return subscriptions;
    }

    List<SyncGroupRequestAssignment> assign(String protocol, Cluster cluster, Map<String, Subscription> members) {
        return named(protocol).assign(cluster, new GroupSubscription(members))
                .groupAssignment()
                .entrySet()
                .stream()
                .map(each -> new SyncGroupRequestAssignment().setMemberId(each.getKey())
                        .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(each.getValue()))))
                .toList();
    }

    @SuppressWarnings("removal") // there is no other way to tell an assignor the generation
    Set<TopicPartition> accept(String protocol, Generation generation, ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return Set.of(); // the leader left this member out
        }
        var assignment = ConsumerProtocol.deserializeAssignment(bytes);
        named(protocol).onAssignment(assignment,
                new ConsumerGroupMetadata(group, generation.number(), generation.memberId(), Optional.empty()));
        return Set.copyOf(assignment.partitions());
    }

    private ConsumerPartitionAssignor named(String protocol) {
        return all.stream()
                .filter(each -> each.name().equals(protocol))
                .findFirst()
                .orElseThrow(() -> new KafkaException("group " + group + " chose the unknown assignor " + protocol));
    }
}
