package io.millrace.ingest.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.connection.KnownBrokers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One member, stepped by the test, and a coordinator that answers with chosen errors. */
final class MemberLoopTest implements Ticker, ConsumerRebalanceListener {
    private final ConsumerConfig config = new ConsumerConfig(Map.of("bootstrap.servers", "127.0.0.1:1", "group.id", "g",
            "group.instance.id", "i", "partition.assignment.strategy", RangeAssignor.class.getName(),
            "key.deserializer", ByteArrayDeserializer.class, "value.deserializer", ByteArrayDeserializer.class));
    private final MemberMailbox mailbox = new MemberMailbox(this, () -> {});
    private final MemberLoop loop = new MemberLoop(
            new GroupRequests(new KnownBrokers((broker, _, _, request, _) -> answer(broker, request), config, "c"),
                    config),
            mailbox,
            config, List.of("t"), this);
    private final Map<ApiKeys, Errors> nextErrors = new EnumMap<>(ApiKeys.class);
    private final List<String> events = new ArrayList<>();
    private String assignedTopic = "t";
    private final List<Node> askedForCoordinator = new ArrayList<>();
    private int partitionCount = 1;
    private List<Integer> inSync = List.of(1, 2);
    private long nowNs;
    private boolean isCommitUnanswered;

    @BeforeEach
    void join() {
        run();
        assertThat(events).endsWith("JoinGroup", "SyncGroup", "assigned [t-0]");
        events.clear();
        sleep(Duration.ofSeconds(3));
    }

    @Test
    void beatsButDoesNotJoinUntilTheRevocationIsHandled() {
        nextErrors.put(ApiKeys.HEARTBEAT, Errors.REBALANCE_IN_PROGRESS);
        loop.doWork();
        sleep(Duration.ofSeconds(3));
        run();
        assertThat(events).containsExactly("Heartbeat", "Heartbeat", "revoked [t-0]", "OffsetCommit", "JoinGroup",
                "SyncGroup", "assigned [t-0]");
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_MEMBER_ID", "ILLEGAL_GENERATION"})
    void aMemberThatWasThrownOutNeverSendsItsOldOffsets(Errors error) {
        nextErrors.put(ApiKeys.HEARTBEAT, error);
        run();
        assertThat(events).containsExactly("Heartbeat", "lost [t-0]", "JoinGroup", "SyncGroup", "assigned [t-0]");
    }

    @Test
    void followsItsCoordinatorWithoutARebalance() {
        nextErrors.put(ApiKeys.HEARTBEAT, Errors.NOT_COORDINATOR);
        assertThatThrownBy(loop::doWork).isInstanceOf(RetriableException.class);
        run();
        assertThat(events).containsExactly("Heartbeat", "FindCoordinator", "Heartbeat");
    }

    @Test
    void joinsAgainWhenTheGroupChangesBeforeTheSync() {
        nextErrors.putAll(
                Map.of(ApiKeys.HEARTBEAT, Errors.UNKNOWN_MEMBER_ID, ApiKeys.SYNC_GROUP, Errors.REBALANCE_IN_PROGRESS));
        run();
        assertThat(events).containsSubsequence("SyncGroup", "JoinGroup", "SyncGroup", "assigned [t-0]");
    }

    @Test
    void takesNothingOfATopicThatItDoesNotRead() {
        nextErrors.put(ApiKeys.HEARTBEAT, Errors.UNKNOWN_MEMBER_ID);
        assignedTopic = "former";
        run();
        assertThat(events).containsSubsequence("JoinGroup", "JoinGroup")
                .noneMatch(event -> event.startsWith("assigned"));
    }

    @Test
    void asksAnotherBrokerWhenTheCoordinatorWasWrong() {
        askedForCoordinator.clear();
        for (int i = 0; i < 5; i++) {
            nextErrors.put(ApiKeys.HEARTBEAT, Errors.NOT_COORDINATOR);
            assertThatThrownBy(loop::doWork).isInstanceOf(RetriableException.class);
        }
        assertThat(askedForCoordinator).extracting(Node::id).containsOnly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"2, NONE, 0", "3, NONE, 1", "2, GROUP_AUTHORIZATION_FAILED, 1"})
    void aNewMemberJoinsOnceMoreUnlessAllPartitionsHaveOwners(int partitions, Errors error, int joins) {
        partitionCount = partitions;
        if (error != Errors.NONE) {
            nextErrors.put(ApiKeys.DESCRIBE_GROUPS, error);
        }
        nextErrors.put(ApiKeys.HEARTBEAT, Errors.UNKNOWN_MEMBER_ID);
        refreshMetadata();
        events.clear();
        for (int i = 0; i < 3; i++) {
            sleep(Duration.ofSeconds(3));
            run();
        }
        assertThat(events).containsOnlyOnce("DescribeGroups").filteredOn("JoinGroup"::equals).hasSize(joins);
    }

    /** Before Kafka 3.2, a leader that returns under its name is told that it follows. Then no leader watches the topics. */
    @Test
    void aFollowerJoinsAgainWhenItsTopicGrowsAndNobodyGetsTheNewPartition() {
        run();
        partitionCount = 2; // another member has the second
        refreshMetadata();
        sleep(Duration.ofSeconds(3));
        run();
        assertThat(events).doesNotContain("JoinGroup");
        partitionCount = 3;
        refreshMetadata();
        sleep(Duration.ofSeconds(3));
        run();
        assertThat(events).containsOnlyOnce("JoinGroup");
    }

    @Test
    void joinsAgainWhenItIsAskedTo() {
        mailbox.askToRejoin();
        run();
        assertThat(events).containsOnlyOnce("JoinGroup");
    }

    @Test
    void aCommitThatFailedIsRepeatedAtTheNextHeartbeatUntilItSucceeds() {
        run();
        nextErrors.put(ApiKeys.OFFSET_COMMIT, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        mailbox.offsets().put(new TopicPartition("t", 0), new OffsetAndMetadata(7));
        run();
        assertThat(events).containsOnlyOnce("OffsetCommit");
        for (int i = 0; i < 3; i++) {
            sleep(Duration.ofSeconds(3));
            run();
        }
        assertThat(events).filteredOn("OffsetCommit"::equals).hasSize(2);
    }

    @Test
    void aCommitThatFailedIsNotRepeatedOnceThePartitionWasGivenUp() {
        run();
        isCommitUnanswered = true;
        mailbox.offsets().put(new TopicPartition("t", 0), new OffsetAndMetadata(7));
        run();
        nextErrors.put(ApiKeys.HEARTBEAT, Errors.REBALANCE_IN_PROGRESS);
        for (int i = 0; i < 3; i++) {
            sleep(Duration.ofSeconds(3));
            run();
        }
        assertThat(events.subList(events.indexOf("JoinGroup"), events.size())).doesNotContain("OffsetCommit");
    }

    /** A coordinator that is cut off from the other brokers answers heartbeats and names itself. Only commits fail there. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotAskTheCoordinatorAboutItselfAfterACommitTimedOut(boolean isUnanswered) {
        askedForCoordinator.clear();
        isCommitUnanswered = isUnanswered;
        for (int i = 0; i < 3; i++) {
            nextErrors.put(ApiKeys.OFFSET_COMMIT, Errors.REQUEST_TIMED_OUT);
            mailbox.offsets().put(new TopicPartition("t", 0), new OffsetAndMetadata(7));
            sleep(Duration.ofSeconds(3));
            run();
        }
        assertThat(askedForCoordinator).extracting(Node::id).containsExactly(2, 2, 2);
    }

    @Test
    void learnsOfAReplicaThatFellOutOfSync() {
        TopicPartition partition = new TopicPartition("t", 0);
        assertThat(loop.isOutOfSync(partition, 2)).isFalse();
        inSync = List.of();
        refreshMetadata();
        assertThat(loop.isOutOfSync(partition, 2)).isTrue();
        assertThat(loop.isOutOfSync(partition, 1)).as("the leader").isFalse();
    }

    private void refreshMetadata() {
        sleep(Duration.ofMinutes(5));
        mailbox.setPolling(true);
        run();
    }

    private byte[] assignment(int partition) {
        return Utils.toArray(ConsumerProtocol.serializeAssignment(
                new ConsumerPartitionAssignor.Assignment(List.of(new TopicPartition(assignedTopic, partition)))));
    }

    private void run() {
        for (int i = 0; i < 5; i++) {
            loop.doWork();
            mailbox.deliver(this);
        }
    }

    private AbstractResponse answer(Node broker, AbstractRequest.Builder<?> request) {
        ApiKeys api = request.apiKey();
        if (api == ApiKeys.FIND_COORDINATOR) {
            askedForCoordinator.add(broker);
        }
        if (api != ApiKeys.METADATA) {
            events.add(api.name);
        }
        if (api == ApiKeys.OFFSET_COMMIT && isCommitUnanswered) {
            throw Errors.REQUEST_TIMED_OUT.exception();
        }
        Errors error = nextErrors.remove(api);
        if (error != null) {
            return request.build().getErrorResponse(error.exception());
        }
        return switch (api) {
            case FIND_COORDINATOR ->
                FindCoordinatorResponse.prepareResponse(Errors.NONE, "g", new Node(1, "broker", 1));
            case API_VERSIONS -> {
                ApiVersionsResponseData data = new ApiVersionsResponseData();
                data.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.FETCH));
                yield new ApiVersionsResponse(data);
            }
            case METADATA -> MetadataResponse.prepareResponse(true, 0,
                    List.of(new Node(1, "broker", 1), new Node(2, "broker", 2)), "cluster", 1,
                    List.of(new MetadataResponseTopic().setName("t")
                            .setPartitions(IntStream.range(0, partitionCount)
                                    .mapToObj(i -> new MetadataResponsePartition().setPartitionIndex(i)
                                            .setLeaderId(1)
                                            .setIsrNodes(inSync))
                                    .toList())),
                    0);
            case DESCRIBE_GROUPS -> new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(List.of(
                    new DescribedGroup().setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                            .setMembers(List.of(new DescribedGroupMember().setMemberAssignment(assignment(0)),
                                    new DescribedGroupMember().setMemberAssignment(assignment(1)),
                                    new DescribedGroupMember())))));
            case JOIN_GROUP -> new JoinGroupResponse(new JoinGroupResponseData().setGenerationId(1)
                    .setMemberId("m")
                    .setLeader("other")
                    .setProtocolName("range"), api.latestVersion());
            case SYNC_GROUP -> new SyncGroupResponse(
                    new SyncGroupResponseData().setAssignment(assignment(0)));
            case HEARTBEAT -> new HeartbeatResponse(new HeartbeatResponseData());
            case OFFSET_COMMIT -> new OffsetCommitResponse(new OffsetCommitResponseData());
            default -> throw new AssertionError(api);
        };
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        events.add("assigned " + partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        giveUp("revoked ", partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        giveUp("lost ", partitions);
    }

    private void giveUp(String how, Collection<TopicPartition> partitions) {
        events.add(how + partitions);
        partitions.forEach(each -> mailbox.offsets().put(each, new OffsetAndMetadata(7)));
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public void sleep(Duration pause) {
        nowNs += pause.toNanos();
    }
}
