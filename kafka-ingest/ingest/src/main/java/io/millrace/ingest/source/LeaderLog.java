package io.millrace.ingest.source;

import io.millrace.ingest.connection.BrokerPoll;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.MetadataAnswers;
import io.millrace.ingest.connection.PartitionLeader;
import io.millrace.ingest.fetch.LogBounds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * A log, as the newest leader that could be found has it.
 *
 * @param leaderEpoch  negative if the brokers report none
 * @param isUndisputed every live broker with a replica has answered, and none knows a newer leader
 */
public record LeaderLog(LogBounds bounds, int leaderEpoch, boolean isUndisputed) {
    /**
     * Whether this may be a leader that was replaced without knowing it, so that its log proves nothing about a position.
     *
     * @param positionEpoch the leader epoch of the message before the position; negative if it is not known
     */
    public boolean mayBeOutdated(long position, int positionEpoch) {
        boolean areEpochsKnown = leaderEpoch >= 0 && positionEpoch >= 0;
        return !isUndisputed && (areEpochsKnown ? leaderEpoch < positionEpoch : bounds.endOffsetExclusive() < position);
    }

    /** Asks all replicas who leads, and then that leader. One try; each of its four steps has the timeout. */
    static LeaderLog ask(KnownBrokers brokers, TopicPartition partition, IsolationLevel isolation, Duration timeout) {
        MetadataRequest.Builder question = MetadataRequest.Builder.forTopicNames(List.of(partition.topic()), false);
        MetadataResponse first = (MetadataResponse) brokers.askAny(question, timeout);
        List<Node> replicas = first.topicMetadata()
                .stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .filter(each -> each.topicPartition.equals(partition))
                .flatMap(each -> each.replicaIds.stream())
                .flatMap(id -> Stream.ofNullable(first.brokersById().get(id)))
                .toList();
        BrokerPoll canvass = new BrokerPoll(brokers, timeout);
        MetadataAnswers brokerAnswers = canvass.metadata(replicas, question);
        PartitionLeader leader = brokerAnswers.leaders().get(partition);
        if (leader != null) {
            Map<TopicPartition, PartitionLeader> asked = Map.of(partition, leader);

            Long start = canvass.offsets(asked, ListOffsetsRequest.EARLIEST_TIMESTAMP, isolation).get(partition);
            Long end = canvass.offsets(asked, ListOffsetsRequest.LATEST_TIMESTAMP, isolation).get(partition);
            if (start != null && end != null) {
                return new LeaderLog(new LogBounds(start, end), leader.epoch(),
                        replicas.stream().allMatch(each -> brokerAnswers.includes(each.id())));
            }
        }
        brokers.preferAnother();
        throw new LeaderNotAvailableException("no leader of " + partition + " tells its offsets");
    }
}
