package io.millrace.ingest.group;

import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.Lane;
import io.millrace.ingest.fetch.IdleLogWatcher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.jspecify.annotations.Nullable;

/** One member's requests to the coordinator of its group. Each is one try, and throws the broker's error. For any thread. */
final class GroupRequests {
    /** The coordinator answers a join at the latest when the rebalance times out. */
    private static final int JOIN_MARGIN_MS = 5000;

    private final KnownBrokers brokers;
    private final String group;
    private final @Nullable String instanceId;
    private final int sessionTimeoutMs;
    private final int rebalanceTimeoutMs;
    /** A timeout short enough to find a new coordinator within the session. */
    private final Duration quick;
    private final Duration slow;
    private volatile @Nullable Node coordinator;

    GroupRequests(KnownBrokers brokers, ConsumerConfig config) {
        this.brokers = brokers;
        this.group = config.getString(ConsumerConfig.GROUP_ID_CONFIG);
        this.instanceId = config.getString(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        this.sessionTimeoutMs = config.getInt(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG);
        this.rebalanceTimeoutMs = config.getInt(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG);
        this.quick = Duration
                .ofMillis(Math.min(sessionTimeoutMs / 2, config.getInt(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG)));
        this.slow = Duration.ofMillis(rebalanceTimeoutMs).plusMillis(JOIN_MARGIN_MS);
    }

    /** For somebody who only asks, and never joins. */
    GroupRequests(KnownBrokers brokers, String group, Duration timeout) {
        this.brokers = brokers;
        this.group = group;
        this.instanceId = null;
        this.sessionTimeoutMs = 0;
        this.rebalanceTimeoutMs = 0;
        this.quick = timeout;
        this.slow = timeout;
    }

    void requireTopicIds() {
        var answer = (ApiVersionsResponse) ask(Lane.QUESTIONS, new ApiVersionsRequest.Builder(), quick);
        var fetch = answer.apiVersion(ApiKeys.FETCH.id);
        if (fetch == null || fetch.maxVersion() < IdleLogWatcher.FIRST_VERSION_WITH_IDS) {
            throw new OldBrokersException();
        }
    }

    /** Asks the coordinator, so that no other broker can delay the heartbeats. */
    MetadataResponse metadata(MetadataRequest.Builder request) {
        return (MetadataResponse) ask(Lane.QUESTIONS, request, quick);
    }

    /** The answer may have the error MEMBER_ID_REQUIRED, with the id to use. */
    JoinGroupResponseData join(String memberId, JoinGroupRequestProtocolCollection protocols) {
        var answer = (JoinGroupResponse) ask(Lane.WAITS,
                new JoinGroupRequest.Builder(new JoinGroupRequestData().setGroupId(group)
                        .setMemberId(memberId)
                        .setGroupInstanceId(instanceId)
                        .setSessionTimeoutMs(sessionTimeoutMs)
                        .setRebalanceTimeoutMs(rebalanceTimeoutMs)
                        .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                        .setProtocols(protocols)),
                slow);
        if (answer.error() != Errors.MEMBER_ID_REQUIRED) {
            check(answer.error());
        }
        return answer.data();
    }

    /** Returns this member's assignment. */
    ByteBuffer sync(Generation generation, String protocol, List<SyncGroupRequestAssignment> assignments) {
        var answer = (SyncGroupResponse) ask(Lane.WAITS,
                new SyncGroupRequest.Builder(new SyncGroupRequestData().setGroupId(group)
                        .setMemberId(generation.memberId())
                        .setGroupInstanceId(instanceId)
                        .setGenerationId(generation.number())
                        .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                        .setProtocolName(protocol)
                        .setAssignments(assignments)),
                Duration.ofMillis(sessionTimeoutMs).plusMillis(JOIN_MARGIN_MS));
        check(answer.error());
        return ByteBuffer.wrap(answer.data().assignment());
    }

    void heartbeat(Generation generation) {
        var answer = (HeartbeatResponse) ask(Lane.HEARTBEATS,
                new HeartbeatRequest.Builder(new HeartbeatRequestData().setGroupId(group)
                        .setMemberId(generation.memberId())
                        .setGroupInstanceId(instanceId)
                        .setGenerationId(generation.number())),
                quick);
        check(answer.error());
    }

    Roster roster() {
        var answer = (DescribeGroupsResponse) ask(Lane.QUESTIONS,
                new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(List.of(group))), quick);
        var described = answer.data().groups().getFirst();
        Errors error = Errors.forCode(described.errorCode());
        if (error == Errors.GROUP_ID_NOT_FOUND || described.groupState().equals(GroupState.DEAD.toString())) {
            return rosterOfConsumerProtocol();
        }
        check(error);
        return Roster.of(described);
    }

    /** The classic request takes such a group for one that does not exist. */
    private Roster rosterOfConsumerProtocol() {
        var request = new ConsumerGroupDescribeRequest.Builder(
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)));
        try {
            var described = ((ConsumerGroupDescribeResponse) ask(Lane.QUESTIONS, request, quick)).data()
                    .groups()
                    .getFirst();
            check(Errors.forCode(described.errorCode()));
            return Roster.of(described);
        } catch (GroupIdNotFoundException | UnsupportedVersionException e) {
            return new Roster(false, "", List.of()); // it really does not exist
        }
    }

    void leave(String memberId, Duration timeout) {
        var answer = (LeaveGroupResponse) ask(Lane.COMMITS, new LeaveGroupRequest.Builder(group,
                List.of(new MemberIdentity().setMemberId(memberId).setGroupInstanceId(instanceId))), timeout);
        check(answer.error());
    }

    void commit(Generation generation, Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        if (!generation.isJoined()) {
            throw new CommitFailedException("the consumer is not a member of group " + group + " now");
        }
        Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
        offsets.forEach((partition, offset) -> topics
                .computeIfAbsent(partition.topic(), name -> new OffsetCommitRequestTopic().setName(name))
                .partitions()
                .add(new OffsetCommitRequestPartition().setPartitionIndex(partition.partition())
                        .setCommittedOffset(offset.offset())
                        .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(-1))
                        .setCommittedMetadata(offset.metadata())));
        var request = new OffsetCommitRequestData().setGroupId(group)
                .setMemberId(generation.memberId())
                .setGroupInstanceId(instanceId)
                .setGenerationIdOrMemberEpoch(generation.number())
                .setTopics(List.copyOf(topics.values()));
        ask(Lane.COMMITS, OffsetCommitRequest.Builder.forTopicNames(request), timeout).errorCounts()
                .keySet()
                .forEach(this::check);
    }

    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        Map<String, OffsetFetchRequestTopics> topics = new HashMap<>();
        partitions.forEach(
                each -> topics.computeIfAbsent(each.topic(), name -> new OffsetFetchRequestTopics().setName(name))
                        .partitionIndexes()
                        .add(each.partition()));
        var request = new OffsetFetchRequestData().setRequireStable(true)
                .setGroups(List
                        .of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.copyOf(topics.values()))));
        var answer = ((OffsetFetchResponse) ask(Lane.COMMITS, OffsetFetchRequest.Builder.forTopicNames(request, false),
                timeout)).group(group);
        check(Errors.forCode(answer.errorCode()));
        Map<TopicPartition, OffsetAndMetadata> found = new HashMap<>();
        for (var topic : answer.topics()) {
            for (var partition : topic.partitions()) {
                check(Errors.forCode(partition.errorCode()));
                if (partition.committedOffset() >= 0) {
                    found.put(new TopicPartition(topic.name(), partition.partitionIndex()),
                            new OffsetAndMetadata(partition.committedOffset(),
                                    RequestUtils.getLeaderEpoch(partition.committedLeaderEpoch()),
                                    partition.metadata()));
                }
            }
        }
        return found;
    }

    private AbstractResponse ask(Lane lane, AbstractRequest.Builder<?> request, Duration timeout) {
        Node broker = coordinator;
        if (broker == null) {
            broker = findCoordinator(timeout.compareTo(quick) < 0 ? timeout : quick);
            coordinator = broker;
        }
        try {
            return brokers.ask(broker, lane, request, timeout);
        } catch (RetriableException | AuthenticationException e) {
            doubtCoordinator();
            throw e;
        }
    }

    /** A coordinator that is cut off from its cluster goes on naming itself, so another broker is asked. */
    private void doubtCoordinator() {
        Node doubted = coordinator;
        coordinator = null;
        if (doubted != null) {
            brokers.avoid(doubted);
        }
    }

    private Node findCoordinator(Duration timeout) {
        var answer = (FindCoordinatorResponse) brokers.askAny(new FindCoordinatorRequest.Builder(
                new FindCoordinatorRequestData().setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                        .setKey(group)),
                timeout);
        var found = answer.coordinators().getFirst();
        check(Errors.forCode(found.errorCode()));
        return new Node(found.nodeId(), found.host(), found.port());
    }

    private void check(Errors error) {
        if (error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE) {
            coordinator = null;
            brokers.preferAnother();
        } else if (error == Errors.REQUEST_TIMED_OUT) {
            doubtCoordinator();
        } else if (error == Errors.GROUP_AUTHORIZATION_FAILED) {
            throw GroupAuthorizationException.forGroupId(group);
        }
        if (error != Errors.NONE) {
            throw error.exception("group " + group + ": " + error.message());
        }
    }
}
