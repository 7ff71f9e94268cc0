package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.connection.PartitionLeader;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a fetcher does with the help of other connections. */
final class SideChannelTest extends FetcherFixture {
    private static final Optional<Node> SECOND = Optional.of(new Node(2, "broker2", 9092));

    @BeforeEach
    void readFromTheFirstBroker() {
        brokers.lead(A, 1, 5);
        brokers.produce(A, "0");
        follow(A);
        settle();
    }

    @Test
    void aNewerLeaderIsAskedThoughTheFetchersOwnMetadataNeverNameIt() {
        brokers.isMetadataOld = true;
        brokers.lead(A, 2, 6);
        brokers.produce(A, "1");
        settle();
        assertThat(read).hasSize(1);
        surveyed.put(A, new PartitionLeader(brokers.topicId(A), 6, SECOND));
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1");
    }

    @Test
    void anOlderLeaderAndOneOfAnotherTopicAreNotAsked() {
        for (PartitionLeader wrong : List.of(new PartitionLeader(brokers.topicId(A), 4, SECOND),
                new PartitionLeader(Uuid.randomUuid(), 9, SECOND))) {
            surveyed.put(A, wrong);
            brokers.produce(A, "x");
            settle();
        }
        assertThat(read).hasSize(3);
        assertThat(brokers.questions).noneMatch(question -> question.startsWith("2:"));
    }

    @Test
    void closingEndsTheFetchSessionsOnce() {
        fetcher.close();
        fetcher.close();
        assertThat(endedSessions).containsExactly("1: 100");
    }
}
