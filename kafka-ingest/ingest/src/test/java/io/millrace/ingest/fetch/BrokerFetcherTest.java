package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** What is asked for, in which order it comes, and what becomes of it when the reader changes its mind. */
final class BrokerFetcherTest extends FetcherFixture {
    @Test
    void everyMessageComesOnceAndInOrder() {
        List<TopicPartition> all = new ArrayList<>();
        List<String> wanted = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            TopicPartition tp = new TopicPartition("t" + i % 2, i);
            all.add(tp);
            brokers.lead(tp, 1 + i % 3, 4);
        }
        follow(all.toArray(TopicPartition[]::new));
        for (int n = 0; n < 20; n++) {
            for (int i = 0; i < all.size(); i++) {
                if ((n + i) % 3 > 0) {
                    String value = n + "." + i;
                    brokers.produce(all.get(i), value);
                    wanted.add(value);
                }
            }
            rounds(3);
        }
        settle();
        assertThat(read).hasSize(wanted.size()).doesNotHaveDuplicates();
        for (TopicPartition tp : all) {
            List<Long> offsets = read.stream()
                    .filter(r -> r.startsWith(tp + "@"))
                    .map(r -> Long.parseLong(r.substring(r.indexOf('@') + 1, r.indexOf('='))))
                    .toList();
            assertThat(offsets).isSorted().hasSize((int) (offsets.getLast() + 1));
            assertThat(fetcher.lag(tp)).hasValue(0);
        }
    }

    @Test
    void anAnswerFromBeforeASeekIsNotTaken() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2", "3");
        follow(A);
        brokers.silent.add(1);
        rounds(4);
        fetcher.seek(A, new OffsetAndMetadata(3));
        rounds(4);
        brokers.silent.clear();
        settle();
        assertThat(read).containsExactly("a-0@3=3");
        fetcher.seek(A, new OffsetAndMetadata(1));
        settle();
        assertThat(read).containsExactly("a-0@3=3", "a-0@1=1", "a-0@2=2", "a-0@3=3");
    }

    @Test
    void whatWasFetchedIsDroppedByASeek() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2", "3");
        follow(A);
        fetcher.request();
        fetcher.await(10);
        fetcher.request();
        fetcher.await(10); // it is there now
        fetcher.seek(A, new OffsetAndMetadata(3));
        settle();
        assertThat(read).containsExactly("a-0@3=3");
    }

    /** What {@code max.poll.records} is for. */
    @Test
    void anAnswerIsHandedOutInPortions() {
        fetcher = open(Map.of(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 3));
        brokers.messagesInAnswer = 8;
        brokers.lead(A, 1, 4);
        brokers.lead(B, 1, 4);
        brokers.produce(A, "0", "1", "2", "3", "4", "5", "6", "7");
        brokers.produce(B, "x");
        follow(A, B);
        List<String> portions = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            fetcher.request();
            MessageRun run = fetcher.take();
            if (run == null) {
                fetcher.await(10);
                continue;
            }
            int count = 0;
            while (run.hasNext()) {
                var _ = run.next();
                count++;
            }
            OffsetAndMetadata next = run.nextPosition();
            portions.add(
                    run.topicPartition() + ": " + count + " to " + next.offset() + " of " + next.leaderEpoch().get()
                            + ", lag " + fetcher.lag(run.topicPartition()).getAsLong());
        }
        assertThat(portions).containsExactly("a-0: 3 to 3 of 4, lag 5", "b-0: 1 to 1 of 4, lag 0",
                "a-0: 3 to 6 of 4, lag 2", "a-0: 2 to 8 of 4, lag 0");
    }

    @Test
    void theRestOfAnAnswerIsDroppedByASeek() {
        fetcher = open(Map.of(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1));
        brokers.messagesInAnswer = 8;
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1", "2", "3");
        follow(A);
        while (read.size() < 2) {
            round();
        }
        fetcher.seek(A, new OffsetAndMetadata(3));
        settle();
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1", "a-0@3=3");
    }

    @Test
    void anAnswerFromBeforeARevocationIsNotTaken() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0", "1");
        follow(A);
        brokers.silent.add(1);
        rounds(4);
        fetcher.remove(List.of(A));
        fetcher.add(List.of(A));
        brokers.silent.clear();
        settle();
        assertThat(read).isEmpty();
        fetcher.seek(A, new OffsetAndMetadata(1));
        settle();
        assertThat(read).containsExactly("a-0@1=1");
    }

    @Test
    void aReplicaThatTheLeaderRecommendsIsReadUntilItDoesNotHaveTheOffset() {
        brokers.lead(A, 1, 1);
        brokers.preferred.put(A, 2);
        brokers.produce(A, "0", "1", "2");
        follow(A);
        settle();
        assertThat(read).hasSize(3);
        assertThat(brokers.questions).containsOnlyOnce("1: a-0@0").contains("2: a-0@0", "2: a-0@2");
        assertThat(brokers.questions.getLast()).isEqualTo("2: a-0@3");
        brokers.errors.put(A, Errors.OFFSET_OUT_OF_RANGE);
        brokers.questions.clear();
        rounds(1);
        brokers.preferred.remove(A);
        brokers.produce(A, "3");
        settle();
        assertThat(brokers.questions).contains("1: a-0@3");
        assertThat(read).containsExactly("a-0@0=0", "a-0@1=1", "a-0@2=2", "a-0@3=3");
    }

    @Test
    void aRecommendationEndsWithItsTime() {
        fetcher = open(Map.of(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 5000));
        brokers.lead(A, 1, 1);
        brokers.preferred.put(A, 2);
        follow(A);
        settle();
        brokers.questions.clear();
        brokers.time.advance(5001);
        settle();
        assertThat(brokers.questions).containsOnlyOnce("1: a-0@0").contains("2: a-0@0");
    }

    @Test
    void whatIsPausedKeepsWhatItHasAndHoldsNobodyUp() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 1, 1);
        brokers.produce(A, "0", "1", "2");
        follow(A, B);
        while (brokers.questions.isEmpty()) {
            fetcher.request();
            fetcher.await(1);
        }
        fetcher.pause(List.of(A));
        brokers.produce(B, "x", "y", "z");
        settle();
        assertThat(read).containsExactly("b-0@0=x", "b-0@1=y", "b-0@2=z");
        assertThat(fetcher.isWanted()).isTrue();
        fetcher.pause(List.of(B));
        assertThat(fetcher.isWanted()).isFalse();
        fetcher.resume(List.of(A));
        settle();
        assertThat(read.subList(3, read.size())).containsExactly("a-0@0=0", "a-0@1=1", "a-0@2=2");
        assertThat(brokers.questions).containsOnlyOnce("1: a-0@0");
    }

    @Test
    void anAnswerIsTakenWhileEverythingIsPaused() {
        brokers.lead(A, 1, 1);
        brokers.produce(A, "0");
        follow(A);
        brokers.silent.add(1);
        rounds(3);
        fetcher.pause(List.of(A));
        brokers.silent.clear();
        fetcher.request();
        assertThat(brokers.hasInFlightRequests()).isFalse();
        fetcher.resume(List.of(A));
        settle();
        assertThat(read).containsExactly("a-0@0=0");
        assertThat(brokers.questions).containsOnlyOnce("1: a-0@0");
    }

    @Test
    void everyTopicPartitionHasItsTurn() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 2, 1);
        for (int i = 0; i < 50; i++) {
            brokers.produce(A, "a" + i);
            brokers.produce(B, "b" + i);
        }
        follow(A, B);
        rounds(20);
        long ofA = read.stream().filter(r -> r.startsWith("a")).count();
        assertThat(ofA).isBetween(read.size() / 2 - 2L, read.size() / 2 + 2L);
        assertThat(read).hasSizeGreaterThan(10);
    }

    @Test
    void brokersThatDoNotKnowTopicIdsAreReadToo() {
        brokers.lead(A, 1, 1);
        brokers.lead(B, 2, 1);
        brokers.haveNoTopicIds();
        brokers.produce(A, "0", "1", "2");
        follow(A, B);
        rounds(10);
        brokers.produce(B, "x");
        brokers.lead(A, 2, 2);
        brokers.produce(A, "3");
        settle();
        assertThat(read).containsExactlyInAnyOrder("a-0@0=0", "a-0@1=1", "a-0@2=2", "a-0@3=3", "b-0@0=x");
    }

    @Test
    void aTopicPartitionThatDoesNotExistYetIsWaitedFor() {
        brokers.lead(B, 1, 1);
        follow(A, B);
        brokers.produce(B, "x");
        settle();
        brokers.lead(A, 1, 0);
        brokers.produce(A, "0");
        settle();
        assertThat(read).containsExactly("b-0@0=x", "a-0@0=0");
    }

    @Test
    void aBrokerMayTakeItsTimeOverAnAnswer() {
        fetcher = open(Map.of(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 30_000,
                ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, 30_000));
        brokers.lead(A, 1, 1);
        follow(A);
        settle();
        assertThat(brokers.timeoutMs).isEqualTo(45_000);
    }

    @Test
    void closingTwiceIsClosing() {
        fetcher.await(0); // connects
        follow(A);
        fetcher.close();
        fetcher.close();
        assertThat(brokers.closed).isPositive();
    }
}
