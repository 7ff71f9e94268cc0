package io.millrace.ingest.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Test;

final class MetadataAnswersTest {
    private static final TopicPartition A = new TopicPartition("t", 0);
    private static final Node FIRST = new Node(1, "first", 1);
    private static final Node SECOND = new Node(2, "second", 1);
    private static final Uuid ID = new Uuid(1, 1);

    private static MetadataResponse answer(List<Node> brokers, Uuid topicId, Node leader, int epoch) {
        return MetadataResponse.prepareResponse(
                true, 0, brokers, "cluster", 1, List.of(new MetadataResponseTopic().setName("t")
                        .setTopicId(topicId)
                        .setPartitions(List
                                .of(new MetadataResponsePartition().setLeaderId(leader.id()).setLeaderEpoch(epoch)))),
                0);
    }

    @Test
    void theHighestEpochNamesTheLeader() {
        List<Node> both = List.of(FIRST, SECOND);
        MetadataAnswers brokerAnswers = new MetadataAnswers(
                Map.of(FIRST, answer(both, ID, FIRST, 4), SECOND, answer(both, ID, SECOND, 5)));
        assertThat(brokerAnswers.leaders()).isEqualTo(Map.of(A, new PartitionLeader(ID, 5, Optional.of(SECOND))));
        assertThat(brokerAnswers.mostCredible()).hasValue(SECOND);
    }

    @Test
    void aFencedBrokerIsNotBelievedAboutATopicThatWasCreatedAgain() {
        Uuid newId = new Uuid(2, 2);
        MetadataAnswers brokerAnswers = new MetadataAnswers(
                Map.of(FIRST, answer(List.of(FIRST, SECOND), ID, FIRST, 9), SECOND,
                        answer(List.of(SECOND), newId, SECOND, 0)));
        assertThat(brokerAnswers.leaders()).isEqualTo(Map.of(A, new PartitionLeader(newId, 0, Optional.of(SECOND))));
        assertThat(brokerAnswers.brokers()).containsExactly(SECOND);
    }
}
