package io.millrace.ingest.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.link.KnownBrokers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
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
import org.junit.jupiter.params.provider.EnumSource;

/** One member, stepped by the test, and a coordinator that answers with chosen errors. */
final class MemberLoopTest implements Ticker, ConsumerRebalanceListener {
    private final ConsumerConfig config = new ConsumerConfig(Map.of("bootstrap.servers", "127.0.0.1:1", "group.id", "g",
            "group.instance.id", "i", "partition.assignment.strategy", RangeAssignor.class.getName(),
            "key.deserializer", ByteArrayDeserializer.class, "value.deserializer", ByteArrayDeserializer.class));
    private final MemberMailbox mailbox = new MemberMailbox(this, () -> {});
    private final MemberLoop loop = new MemberLoop(
            new GroupRequests(new KnownBrokers((_, _, _, request, _) -> answer(request), config, "c"), config), mailbox,
            config, List.of("t"), this);
    private final Map<ApiKeys, Errors> nextErrors = new EnumMap<>(ApiKeys.class);
    private final List<String> events = new ArrayList<>();
    private String assignedTopic = "t";
    private long nowNs;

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

    private void run() {
        for (int i = 0; i < 5; i++) {
            loop.doWork();
            mailbox.deliver(this);
        }
    }

    private AbstractResponse answer(AbstractRequest.Builder<?> request) {
        ApiKeys api = request.apiKey();
        if (api != ApiKeys.METADATA) {
            events.add(api.name);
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
            case METADATA -> MetadataResponse.prepareResponse(true, 0, List.of(new Node(1, "broker", 1)), "cluster", 1,
                    List.of(), 0);
            case JOIN_GROUP -> new JoinGroupResponse(new JoinGroupResponseData().setGenerationId(1)
                    .setMemberId("m")
                    .setLeader("other")
                    .setProtocolName("range"), api.latestVersion());
            case SYNC_GROUP -> new SyncGroupResponse(
                    new SyncGroupResponseData().setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(
                            new ConsumerPartitionAssignor.Assignment(List.of(new TopicPartition(assignedTopic, 0)))))));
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
