package io.millrace.ingest.fetch;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a new leader where the epoch of the last message ends in its log (KIP-320). Fetch tells the same from version 12 on, but only on
 * brokers that look at the field. Owned by the consumer's thread.
 *
 * @param leaderEpochs those that the leader is believed to have
 */
record EpochCheck(Map<FetchedPartition, Integer> leaderEpochs) {
    private static final Logger LOG = LoggerFactory.getLogger(EpochCheck.class);

    OffsetsForLeaderEpochRequest.Builder request() {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
        leaderEpochs.forEach((partition, leaderEpoch) -> {
            String topic = partition.topicPartition().topic();
            if (topics.find(topic) == null) {
                topics.add(new OffsetForLeaderTopic().setTopic(topic));
            }
            topics.find(topic)
                    .partitions()
                    .add(new OffsetForLeaderPartition().setPartition(partition.topicPartition().partition())
                            .setLeaderEpoch(partition.lastEpoch())
                            .setCurrentLeaderEpoch(leaderEpoch));
        });
        return OffsetsForLeaderEpochRequest.Builder.forConsumer(topics);
    }

    /** False if the topic partition is to be asked about again later, once it is known who leads. */
    boolean take(FetchedPartition partition, ClientResponse response) {
        Optional<EpochEndOffset> end = endOf(partition.topicPartition(), response);
        Errors error = response.versionMismatch() != null ? Errors.UNSUPPORTED_VERSION
                : end.map(found -> Errors.forCode(found.errorCode())).orElse(Errors.NETWORK_EXCEPTION);
        if (error.exception() instanceof RetriableException) {
            return false;
        }
        long endOffset = end.map(EpochEndOffset::endOffset).orElse(-1L);
        if (error != Errors.NONE || endOffset < 0) {
            LOG.warn(
                    "The new leader of {} does not say whether it has all messages that were read ({}). Only its answer to"
                            + " Fetch can show a truncated log",
                    partition.topicPartition(), error);
        } else if (endOffset < partition.fetchOffset()) {
            BrokerAnswers.truncated(partition, end.orElseThrow().leaderEpoch(), endOffset);
            return true;
        }
        partition.checked(Objects.requireNonNull(leaderEpochs.get(partition)));
        return true;
    }

    private static Optional<EpochEndOffset> endOf(TopicPartition tp, ClientResponse response) {
        return !(response.responseBody() instanceof OffsetsForLeaderEpochResponse answer) ? Optional.empty()
                : Optional.ofNullable(answer.data().topics().find(tp.topic()))
                        .flatMap(topic -> topic.partitions()
                                .stream()
                                .filter(each -> each.partition() == tp.partition())
                                .findFirst());
    }
}
