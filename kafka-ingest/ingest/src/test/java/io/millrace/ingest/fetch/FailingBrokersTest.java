package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Brokers that go, keep silent, refuse, or answer with errors and nonsense. */
final class FailingBrokersTest extends FetcherFixture {
    @Test
    void aNewLeaderIsAskedAndNothingIsLostOrRepeated() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2");
        follow(A);
        settle();
        brokers.silent.add(1);
        rounds(2); // a question is on its way
        brokers.lead(A, 2, 2);
        brokers.produce(A, "3", "4");
        brokers.silent.clear();
        settle();
        brokers.lead(A, 3, 3);
        brokers.disconnect(2);
        brokers.down.add(2);
        brokers.produce(A, "5");
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1", "a-0@2=2", "a-0@3=3", "a-0@4=4", "a-0@5=5");
        assertThat(brokers.questions).contains("1: a-0@3", "2: a-0@3", "3: a-0@5");
    }

    @Test
    void aBrokerThatWentIsAskedAgain() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2", "3", "4");
        follow(A);
        rounds(4);
        for (int i = 0; i < 5; i++) {
            brokers.silent.add(1);
            rounds(2);
            brokers.disconnect(1);
            brokers.silent.clear();
            rounds(20);
        }
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1", "a-0@2=2", "a-0@3=3", "a-0@4=4");
    }

    /** The broker must not be taken to know from its session what a lost question said. */
    @Test
    void aQuestionThatWasLostWithItsLoginIsAskedAnewAndWhole() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        brokers.produce(A, "0", "1", "2", "3", "4");
        follow(A, B);
        settle();
        brokers.silent.add(1);
        rounds(2);
        fetcher.seek(A, new OffsetAndMetadata(1));
        brokers.silent.clear();
        rounds(1); // the answer of before; the next question leaves
        brokers.silent.add(1);
        read.clear();
        fetcher.request();
        assertThat(brokers.hasInFlightRequests("1")).isTrue();
        brokers.expire(1, new SaslAuthenticationException("the token has expired"));
        assertThatThrownBy(() -> rounds(3)).isInstanceOf(SaslAuthenticationException.class);
        brokers.silent.clear();
        settle();
        assertThat(read).containsExactly("a-0@1=1", "a-0@2=2", "a-0@3=3", "a-0@4=4");
    }

    @Test
    void aRecommendedReplicaThatCannotBeReachedIsLeft() {
        brokers.lead(A, 1, 1);
        brokers.preferred.put(A, 2);
        brokers.produce(A, "0");
        follow(A);
        settle();
        brokers.preferred.remove(A);
        brokers.down.add(2);
        brokers.disconnect(2);
        brokers.produce(A, "1");
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1");
        brokers.preferred.put(A, 3); // recommended, and never reached
        brokers.down.add(3);
        rounds(4);
        brokers.preferred.remove(A);
        brokers.produce(A, "2");
        settle();
        assertThat(read).hasSize(3);
    }

    @Test
    void aBrokerThatIsDownOrSilentDoesNotKeepTheOthersWaiting() {
        TopicPartition c = new TopicPartition("c", 0);
        brokers.lead(A, 1, 1);
        brokers.lead(B, 2, 1);
        brokers.lead(c, 3, 1);
        for (TopicPartition each : List.of(A, B, c)) {
            brokers.produce(each, "0", "1", "2");
        }
        brokers.down.add(1);
        brokers.silent.add(2);
        follow(A, B, c);
        settle();
        assertThat(read).containsExactly("c-0@0=0", "c-0@1=1", "c-0@2=2");
        brokers.down.clear();
        brokers.silent.clear();
        settle();
        assertThat(read).hasSize(9).doesNotHaveDuplicates();
    }

    @Test
    void aBrokerThatRefusesUsIsNamedAndTheOthersAreRead() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 2, 1);
        brokers.produce(B, "0", "1", "2");
        brokers.refusing.put(1, new SaslAuthenticationException("who are you"));
        follow(A, B);
        int refusals = 0;
        for (int i = 0; i < 30; i++) {
            try {
                round();
            } catch (SaslAuthenticationException e) {
                refusals++;
                brokers.refusing.clear(); // connects anew
                rounds(1);
                brokers.refusing.put(1, e);
            }
        }
        assertThat(refusals).isPositive();
        assertThat(read).contains("b-0@0=0", "b-0@1=1", "b-0@2=2");
    }

    @Test
    void aTopicThatMustNotBeReadIsNamedAndTheOthersAreRead() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        for (int i = 0; i < 40; i++) {
            brokers.produce(B, "b" + i);
        }
        follow(A, B);
        int refusals = 0;
        for (int i = 0; i < 90; i++) {
            brokers.errors.put(A, Errors.TOPIC_AUTHORIZATION_FAILED);
            try {
                round();
            } catch (TopicAuthorizationException e) {
                assertThat(e.unauthorizedTopics()).containsExactly("a");
                refusals++;
            }
        }
        assertThat(refusals).isBetween(1, 3);
        assertThat(read).hasSize(40);
    }

    @Test
    void anErrorThatNobodyExpectsNamesItself() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0");
        follow(A);
        brokers.errors.put(A, Errors.CORRUPT_MESSAGE);
        assertThat(failure(KafkaException.class)).hasMessageContaining("a-0")
                .hasMessageContaining("offset 0")
                .hasMessageContaining("CORRUPT_MESSAGE");
        settle();
        assertThat(read).containsExactly("a-0@0=0");
    }

    @Test
    void bytesWithoutABatchAreNamedInsteadOfBeingAskedForEndlessly() {
        brokers.lead(A, 1, 1);
        brokers.garbled.add(A);
        follow(A);
        assertThat(failure(KafkaException.class)).hasMessageContaining("a-0").hasMessageContaining("no whole batch");
    }

    /** The network client logs what is thrown while an answer is taken, and goes on. */
    @Test
    void anAnswerThatCannotBeTakenIsThrownToWhoReads() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0");
        brokers.absurd.add(A);
        follow(A);
        assertThat(failure(KafkaException.class)).hasMessageContaining("broker 1")
                .hasCauseInstanceOf(
                        RuntimeException.class);
        brokers.absurd.clear();
        settle();
        assertThat(read).containsExactly("a-0@0=0");
        assertThat(brokers.swallowed).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(value = Errors.class, names = {"NOT_LEADER_OR_FOLLOWER", "REPLICA_NOT_AVAILABLE", "KAFKA_STORAGE_ERROR",
        "FENCED_LEADER_EPOCH", "UNKNOWN_LEADER_EPOCH", "OFFSET_NOT_AVAILABLE", "UNKNOWN_TOPIC_OR_PARTITION",
        "UNKNOWN_TOPIC_ID", "INCONSISTENT_TOPIC_ID", "UNKNOWN_SERVER_ERROR"})
    void errorsThatPassAreTriedAgainAfterAPause(Errors error) {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0");
        follow(A);
        brokers.errors.put(A, error);
        rounds(5);
        assertThat(read).isEmpty();
        assertThat(brokers.questions).hasSize(1);
        settle();
        assertThat(read).containsExactly("a-0@0=0");
    }

    @ParameterizedTest
    @EnumSource(value = Errors.class, names = {"FETCH_SESSION_ID_NOT_FOUND", "INVALID_FETCH_SESSION_EPOCH",
        "FETCH_SESSION_TOPIC_ID_ERROR", "UNKNOWN_SERVER_ERROR"})
    void anAnswerThatIsAnErrorAsAWholeIsAskedForAgain(Errors error) {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        brokers.produce(A, "0", "1", "2", "3");
        brokers.produce(B, "x");
        follow(A, B);
        for (int i = 0; i < 10; i++) {
            if (i % 2 == 0) {
                brokers.answerErrors.put(1, error);
            }
            rounds(15);
        }
        assertThat(read).hasSize(5).doesNotHaveDuplicates();
    }

    @Test
    void aSessionThatTheBrokerForgotOrCountsOtherwiseIsBegunAnew() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        follow(A, B);
        for (int i = 0; i < 10; i++) {
            brokers.produce(A, "a" + i);
            if (i % 4 == 1) {
                brokers.forgetSessions();
            } else if (i % 4 == 3) {
                brokers.skipSessionEpochs();
            }
            rounds(4);
            brokers.produce(B, "b" + i);
        }
        settle();
        assertThat(read).hasSize(20).doesNotHaveDuplicates();
    }
}
