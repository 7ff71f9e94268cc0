package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.source.RecordSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The topic partitions of one consumer and which of them the client has paused. Owned by the consumer's thread. */
final class Assignment {
    private static final Comparator<TopicPartition> ORDER = Comparator.comparing(TopicPartition::topic)
            .thenComparingInt(TopicPartition::partition);

    private final Subscription subscription;
    private final Timing timing;
    private final PauseSwitch pauses;
    private final RecordSource source;
    private final Map<TopicPartition, OwnedPartition> owned = new TreeMap<>(ORDER);
    private final Set<TopicPartition> paused = new HashSet<>();

    Assignment(Subscription subscription, Timing timing, PauseSwitch pauses, RecordSource source) {
        this.subscription = subscription;
        this.timing = timing;
        this.pauses = pauses;
        this.source = source;
    }

    /** Nothing is read of them until they are acquired. */
    void add(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            owned.put(partition,
                    new OwnedPartition(partition,
                            new LedgerKey(subscription.group(), partition.topic(), partition.partition()),
                            timing.newBackoff(),
                            timing.nowNs()));
        }
        source.pause(partitions);
        paused.addAll(partitions);
        // Gives the client a position, so that it does not look for one itself; the ledger's follows.
        for (TopicPartition partition : partitions) {
            source.seek(partition, new org.apache.kafka.clients.consumer.OffsetAndMetadata(0L));
        }
    }

    void remove(Collection<TopicPartition> partitions) {
        partitions.forEach(owned::remove);
        paused.removeAll(partitions);
    }

    @Nullable
    OwnedPartition get(TopicPartition partition) {
        return owned.get(partition);
    }

    /** Whether this is still the assignment that the object was made for. */
    boolean isCurrent(OwnedPartition partition) {
        return owned.get(partition.topicPartition()) == partition;
    }

    Collection<OwnedPartition> all() {
        return owned.values();
    }

    List<OwnedPartition> inPhase(PartitionPhase phase) {
        List<OwnedPartition> found = new ArrayList<>();
        for (OwnedPartition partition : owned.values()) {
            if (partition.phase() == phase) {
                found.add(partition);
            }
        }
        return found;
    }

    boolean isEmpty() {
        return owned.isEmpty();
    }

    boolean isBeingRead(OwnedPartition partition) {
        return partition.phase() == PartitionPhase.RUNNING && !pauses.isPausedAlone(partition.topicPartition());
    }

    /** Whether it is read here, and its broker has reported messages that were not polled yet. */
    boolean isBehind(OwnedPartition partition) {
        return isCurrent(partition) && isBeingRead(partition) && source.lag(partition.topicPartition()).orElse(0) > 0;
    }

    /** Puts the client where the topic partition is to be read next. */
    void seek(OwnedPartition partition) {
        source.seek(partition.topicPartition(), partition.position());
    }

    /** Everything that was read and not handed over is read again; with {@code alsoInFlight} that, too. */
    void rewind(boolean alsoInFlight) {
        for (OwnedPartition partition : owned.values()) {
            if (partition.ledger().isPresent() && partition.phase() != PartitionPhase.ACQUIRING) {
                partition.rewind(alsoInFlight);
                if (partition.phase() == PartitionPhase.RUNNING) {
                    seek(partition);
                }
            }
        }
    }

    /** Tells the client what to fetch: running topic partitions, unless everything has to wait. */
    void applyPauses(boolean everythingWaits) {
        List<TopicPartition> toPause = new ArrayList<>();
        List<TopicPartition> toResume = new ArrayList<>();
        for (OwnedPartition partition : owned.values()) {
            TopicPartition tp = partition.topicPartition();
            boolean waits = everythingWaits || partition.phase() != PartitionPhase.RUNNING
                    || pauses.isPausedAlone(tp);
            if (waits && paused.add(tp)) {
                toPause.add(tp);
            } else if (!waits && paused.remove(tp)) {
                toResume.add(tp);
            }
        }
        if (!toPause.isEmpty()) {
            source.pause(toPause);
        }
        if (!toResume.isEmpty()) {
            source.resume(toResume);
        }
    }

    /** @param retentions for how many milliseconds a topic keeps its messages, if that is known */
    List<ConsumerStatus.Assignment> describe(Function<String, OptionalLong> retentions) {
        long nowMs = timing.clock().millis();
        List<ConsumerStatus.Assignment> out = new ArrayList<>();
        ShardRule rule = subscription.pins().rule();
        for (OwnedPartition p : owned.values()) {
            TopicPartition tp = p.topicPartition();
            if (rule.ignores(tp.partition())) {
                continue;
            }
            PartitionPhase phase = p.parkedFor().isEmpty() ? p.phase() : PartitionPhase.WAITING_FOR_SHARD;
            Optional<Long> committed = p.ledger().map(held -> held.value().nextOffset());
            OptionalLong lag = p.phase() == PartitionPhase.ACQUIRING ? OptionalLong.empty() : source.lag(tp);
            out.add(new ConsumerStatus.Assignment(tp.topic(), tp.partition(), phase, pauses.isPaused(tp),
                    p.readOffset(), committed.map(OptionalLong::of).orElse(OptionalLong.empty()), lag,
                    p.ledger().map(held -> held.value().epoch()).orElse(0L), p.ledger().map(_ -> p.key()),
                    standing(p, nowMs, retentions.apply(tp.topic()))));
        }
        return out;
    }

    private ConsumerStatus.Standing standing(OwnedPartition p, long nowMs, OptionalLong retentionMs) {
        Optional<LogBounds> log = source.bounds(p.topicPartition());
        // While no fetch is sent or answered, the log may have grown beyond the last reported end.
        boolean isAsked = p.phase() == PartitionPhase.RUNNING && !paused.contains(p.topicPartition())
                && source.connectionCount() > 0;
        if (isAsked && log.isPresent() && p.heldLedger().value().nextOffset() >= log.get().endOffsetExclusive()) {
            p.committedUntil(nowMs);
        }
        return new ConsumerStatus.Standing(log, p.ledger().map(held -> held.value().nextOffset()).orElse(-1L),
                p.upToDateMs(), retentionMs,
                p.ledger().map(held -> held.value().counters()).orElse(Counters.ZERO));
    }

    /** As a broker last said; 0 if none has. */
    long logEndExclusive(OwnedPartition partition) {
        return source.bounds(partition.topicPartition()).map(LogBounds::endOffsetExclusive).orElse(0L);
    }
}
