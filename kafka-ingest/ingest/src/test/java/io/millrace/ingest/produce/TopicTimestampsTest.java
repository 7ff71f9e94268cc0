package io.millrace.ingest.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class TopicTimestampsTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long HOUR_MS = 3_600_000;

    private long nowMs = NOW_MS;
    private Optional<TimestampWindow> told = Optional.empty();
    private final TopicTimestamps topic = new TopicTimestamps("t", () -> told, () -> Instant.ofEpochMilli(nowMs));
    private int tries;

    /** Sends to a broker with this window until it takes all; returns the distances from now that were kept. */
    private List<Long> deliver(TimestampWindow broker, long... distancesMs) {
        for (tries = 1; tries < 12; tries++) {
            TopicTimestamps.Delivery delivery = topic.begin();
            List<Long> kept = LongStream.of(distancesMs)
                    .mapToObj(ms -> delivery.fit(new OutgoingMessage(null, null, NOW_MS + ms, List.of())).timestampMs())
                    .filter(Objects::nonNull)
                    .toList();
            nowMs += 100;
            if (kept.stream().allMatch(ms -> broker.contains(ms, nowMs))) {
                delivery.succeeded();
                return kept.stream().map(ms -> ms - NOW_MS).toList();
            }
            delivery.onFailure(new InvalidRecordException("refused"));
            assertThat(delivery.learnFromFailure()).isTrue();
        }
        throw new AssertionError("the messages never left");
    }

    @Test
    void readsTheSettingsOfNewAndOldBrokers() {
        String unset = Long.toString(Long.MAX_VALUE);
        assertThat(TimestampWindow.of(Map.of(TimestampWindow.DIFFERENCE, "5"))).isEqualTo(new TimestampWindow(5, 5));
        assertThat(TimestampWindow
                .of(Map.of(TimestampWindow.DIFFERENCE, "5", TimestampWindow.BEFORE, unset, TimestampWindow.AFTER, "7")))
                .isEqualTo(new TimestampWindow(5, 7));
        assertThat(TimestampWindow.of(Map.of(TimestampWindow.AFTER, "7", "message.timestamp.type", "LogAppendTime")))
                .isEqualTo(TimestampWindow.ANY);
    }

    @Test
    void replacesOnlyWhatTheRulesExclude() {
        told = Optional.of(new TimestampWindow(Long.MAX_VALUE, HOUR_MS));
        assertThat(deliver(told.get(), -9000 * HOUR_MS, -NOW_MS - 1, HOUR_MS, 2 * HOUR_MS))
                .containsExactly(-9000 * HOUR_MS, HOUR_MS);
        assertThat(tries).isOne();
        assertThat(topic.restamped().messageCount()).isEqualTo(2);
        assertThat(topic.restamped().last()).contains("2027-01-15T10:00:00Z",
                "message.timestamp.after.max.ms = 3600000");
    }

    @Test
    void followsARuleThatHasJustChanged() {
        told = Optional.of(TimestampWindow.ANY);
        assertThat(deliver(told.get(), -2 * HOUR_MS)).hasSize(1);
        told = Optional.of(new TimestampWindow(HOUR_MS, 5 * HOUR_MS));
        assertThat(deliver(told.get(), -2 * HOUR_MS, 2 * HOUR_MS)).containsExactly(2 * HOUR_MS);
    }

    @Test
    void messagesThatGrowTooOldOnTheirWayDoNotFailEveryTry() {
        told = Optional.of(new TimestampWindow(HOUR_MS, HOUR_MS));
        assertThat(deliver(told.get(), LongStream.range(0, 72_000).map(i -> -50 * i).toArray()))
                .hasSizeGreaterThan(68_000);
        assertThat(tries).isEqualTo(2);
    }

    @Test
    void findsRulesThatItMayNotReadAndForgetsItsGuess() {
        assertThat(deliver(new TimestampWindow(Long.MAX_VALUE, HOUR_MS), -90_000 * HOUR_MS, 2 * HOUR_MS))
                .containsExactly(-90_000 * HOUR_MS);
        assertThat(deliver(new TimestampWindow(48 * HOUR_MS, HOUR_MS), -9000 * HOUR_MS, -50 * HOUR_MS, -HOUR_MS))
                .containsExactly(-HOUR_MS);
        assertThat(deliver(new TimestampWindow(10, 10), LongStream.range(-9000, 9000).map(i -> i * i * i).toArray()))
                .isEmpty();
        nowMs += HOUR_MS;
        assertThat(deliver(TimestampWindow.ANY, 9000 * HOUR_MS)).hasSize(1);
    }

    @Test
    void forgetsItsGuessWhenEvenThePresentIsRefused() {
        TopicTimestamps.Delivery delivery;
        do {
            delivery = topic.begin();
            delivery.fit(new OutgoingMessage(null, null, NOW_MS - HOUR_MS, List.of()));
            delivery.onFailure(new InvalidRecordException("a compacted topic needs a key"));
        } while (delivery.learnFromFailure());
        assertThat(deliver(TimestampWindow.ANY, -HOUR_MS)).containsExactly(-HOUR_MS);
    }

    @Test
    void learnsNothingFromOtherFailures() {
        TopicTimestamps.Delivery delivery = topic.begin();
        delivery.fit(new OutgoingMessage(null, null, 1L, List.of()));
        delivery.onFailure(new TimeoutException());
        assertThat(delivery.learnFromFailure()).isFalse();
    }
}
