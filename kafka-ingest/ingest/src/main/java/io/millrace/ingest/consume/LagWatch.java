package io.millrace.ingest.consume;

import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.source.LogProbe;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Measures the lag of topic partitions that are stalled. A working consumer learns its lag from its fetches, and then nothing is asked
 * here. Owned by the thread {@code kafka-watch-<db>.<table>}, but for {@link #complete}.
 */
final class LagWatch implements AutoCloseable {
    private static final long RETENTION_VALID_MS = 300_000;

    private final LogProbe probe;
    private final TopicIds topicIds;
    private final InstantSource clock;
    private final Duration maxWait;
    private final Map<String, OptionalLong> retentions = new HashMap<>();
    private long retentionsSinceMs;
    private Map<Progress, Long> unchangedSinceMs = Map.of();
    private volatile Map<Progress, Measured> measured = Map.of();

    /** Changes all the time while a consumer works, even if the topic is idle. */
    private record Progress(TopicPartition partition, long epoch, long committedOffset, long upToDateMs) {
        static Progress of(ConsumerStatus.Assignment shown) {
            return new Progress(new TopicPartition(shown.topic(), shown.topicPartition()), shown.epoch(),
                    shown.committedOffset().orElse(-1), shown.standing().upToDateMs());
        }
    }

    /**
     * @param first     no message waits before its offset
     * @param isMessage whether one is known to wait there
     */
    private record Measured(LogBounds log, LogProbe.First first, boolean isMessage, OptionalLong retentionMs) {}

    /** A running topic partition without progress for {@code maxWait} counts as stalled. Takes ownership of the probe. */
    LagWatch(LogProbe probe, TopicIds topicIds, InstantSource clock, Duration maxWait) {
        this.probe = probe;
        this.topicIds = topicIds;
        this.clock = clock;
        this.maxWait = maxWait;
    }

    /** @throws RuntimeException of Kafka's; the last measurements stay, and so grow older */
    void look(List<ConsumerStatus> consumers) {
        long nowMs = clock.millis();
        List<Progress> still = findStill(consumers, nowMs);
        if (still.isEmpty()) {
            measured = Map.of();
            probe.close();
            return;
        }
        Map<TopicPartition, LogBounds> logs = probe.bounds(still.stream().map(Progress::partition).distinct().toList());
        Map<Progress, Measured> next = new HashMap<>();
        Map<TopicPartition, LogBounds> unread = new HashMap<>();
        for (Progress progress : still) {
            LogBounds log = logs.get(progress.partition());
            if (log != null) {
                Measured known = carryOver(progress, log, nowMs);
                next.put(progress, known);
                if (!known.isMessage() && known.first().offset() < log.endOffsetExclusive()) {
                    unread.put(progress.partition(), new LogBounds(known.first().offset(), log.endOffsetExclusive()));
                }
            }
        }
        try {
            Map<TopicPartition, LogProbe.First> firsts = unread.isEmpty() ? Map.of() : probe.firstMessages(unread);
            next.replaceAll((progress, known) -> withFirst(known, firsts.get(progress.partition()), nowMs));
        } finally {
            measured = next; // the ends are right even if no message can be read
        }
    }

    private List<Progress> findStill(List<ConsumerStatus> consumers, long nowMs) {
        Map<Progress, Long> since = new HashMap<>();
        List<Progress> still = new ArrayList<>();
        for (ConsumerStatus consumer : consumers) {
            for (ConsumerStatus.Assignment shown : consumer.assignments()) {
                Progress progress = Progress.of(shown);
                long sinceMs = unchangedSinceMs.getOrDefault(progress, nowMs);
                since.put(progress, sinceMs);
                boolean waits = shown.isPaused() || shown.phase() != PartitionPhase.RUNNING
                        || nowMs - sinceMs > maxWait.toMillis();
                if (waits && shown.committedOffset().isPresent()) {
                    still.add(progress);
                }
            }
        }
        unchangedSinceMs = since;
        return still;
    }

    /** What is known without a fetch: the first message stays the first until retention deletes it. */
    private Measured carryOver(Progress progress, LogBounds log, long nowMs) {
        OptionalLong retentionMs = retentionMs(progress.partition().topic(), nowMs);
        Measured before = measured.get(progress);
        if (before != null && before.first().offset() >= log.startOffset()) {
            return new Measured(log, before.first(), before.isMessage(), retentionMs);
        }
        return new Measured(log,
                new LogProbe.First(Math.max(progress.committedOffset(), log.startOffset()), progress.upToDateMs()),
                false, retentionMs);
    }

    private static Measured withFirst(Measured known, LogProbe.@Nullable First fetched, long nowMs) {
        LogProbe.First first = fetched == null ? known.first() : fetched;
        if (first.offset() >= known.log().endOffsetExclusive()) {
            return new Measured(known.log(), new LogProbe.First(first.offset(), nowMs), false, known.retentionMs());
        }
        return fetched == null ? known : new Measured(known.log(), fetched, true, known.retentionMs());
    }

    private OptionalLong retentionMs(String topic, long nowMs) {
        if (nowMs - retentionsSinceMs > RETENTION_VALID_MS) {
            retentions.clear();
            retentionsSinceMs = nowMs;
        }
        return retentions.computeIfAbsent(topic, topicIds::retentionMs);
    }

    /** Replaces what the consumer last knew by what was measured since. Any thread. */
    ConsumerStatus complete(ConsumerStatus consumer) {
        return measured.isEmpty() ? consumer
                : consumer.withAssignments(consumer.assignments().stream().map(this::completePartition).toList());
    }

    private ConsumerStatus.Assignment completePartition(ConsumerStatus.Assignment shown) {
        Measured found = measured.get(Progress.of(shown));
        if (found == null) {
            return shown;
        }
        return new ConsumerStatus.Assignment(shown.topic(), shown.topicPartition(), shown.phase(), shown.isPaused(),
                shown.nextOffset(), shown.committedOffset(),
                OptionalLong.of(Math.max(0, found.log().endOffsetExclusive() - shown.nextOffset())), shown.epoch(),
                shown.ledger(),
                new ConsumerStatus.Standing(Optional.of(found.log()), found.first().offset(),
                        found.first().timestampMs(), found.retentionMs(), shown.standing().counters()));
    }

    @Override
    public void close() {
        probe.close();
    }
}
