package io.millrace.ingest.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;

/**
 * A group as its coordinator describes it.
 *
 * @param isStable false during a rebalance, when the members' topic partitions are not reported
 * @param assignor the one that the group has agreed on; empty if that is not reported
 */
public record Roster(boolean isStable, String assignor, List<Member> members) {
    public Roster {
        members = List.copyOf(members);
    }

    /** @param instanceId empty unless it is a static member */
    public record Member(String instanceId, String clientId, Set<TopicPartition> partitions) {
        public Member {
            partitions = Set.copyOf(partitions);
        }
    }

    /** The topic partitions of all members. */
    public Set<TopicPartition> assigned() {
        return members.stream().flatMap(member -> member.partitions().stream()).collect(Collectors.toSet());
    }

    static Roster of(DescribedGroup classic) {
        boolean isOfConsumers = classic.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        return new Roster(classic.groupState().equals(GroupState.STABLE.toString()), classic.protocolData(),
                classic.members()
                        .stream()
                        .map(member -> new Member(Objects.requireNonNullElse(member.groupInstanceId(), ""),
                                member.clientId(),
                                isOfConsumers ? decode(member.memberAssignment()) : Set.of()))
                        .toList());
    }

    private static Set<TopicPartition> decode(byte[] assignment) {
        return assignment.length == 0 ? Set.of()
                : Set.copyOf(ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment)).partitions());
    }

    /** Of a group with the consumer protocol. */
    static Roster of(ConsumerGroupDescribeResponseData.DescribedGroup described) {
        return new Roster(described.groupState().equals(GroupState.STABLE.toString()), described.assignorName(),
                described.members()
                        .stream()
                        .map(member -> new Member(Objects.requireNonNullElse(member.instanceId(), ""),
                                member.clientId(),
                                member.assignment()
                                        .topicPartitions()
                                        .stream()
                                        .flatMap(topic -> topic.partitions()
                                                .stream()
                                                .map(index -> new TopicPartition(topic.topicName(), index)))
                                        .collect(Collectors.toSet())))
                        .toList());
    }
}
