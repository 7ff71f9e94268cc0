package io.millrace.ingest.consume;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Which ledger is a topic partition's, and which topic it counts for: what step 0 of the commit does with ids of clusters and topics.
 * Owned by the consumer's thread.
 */
final class LedgerIdentity {
    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    private final Subscription subscription;
    private final Timing timing;
    private final ConsumerLog log;
    /** Topic partitions of which only ledgers of other topics were found, and since when. */
    private final Map<TopicPartition, Long> strangeSinceNs = new HashMap<>();

    LedgerIdentity(Subscription subscription, Timing timing, ConsumerLog log) {
        this.subscription = subscription;
        this.timing = timing;
        this.log = log;
    }

    /** Finds the topic partition's ledger. False if that is to be tried again later. */
    boolean locate(OwnedPartition partition, String cluster, String topicId) {
        TopicPartition tp = partition.topicPartition();
        Optional<LedgerKey> key = subscription.ledgers()
                .names()
                .claim(cluster, subscription.group(), tp.topic(), tp.partition(),
                        // Former ids do not count: only a lagging broker reports one, briefly, or another cluster has taken the ledgers.
                        ledger -> !TopicIds.areOfTwo(ledger.topicId(), topicId), isStrangeForLong(tp));
        if (key.isEmpty()) {
            strangeSinceNs.putIfAbsent(tp, timing.nowNs());
            log.record(tp + ": the ledgers of group " + subscription.group()
                    + " belong to another topic of that name; if no consumer claims them within "
                    + maxWait().toSeconds() + " s, they are treated as another Kafka cluster's");
            partition.sleepUntil(timing.inNs(ASK_AGAIN));
            return false;
        }
        partition.countIn(key.get());
        return true;
    }

    /** Consumers that still use a ledger notice within one check that their topic was created again. */
    private Duration maxWait() {
        return timing.tuning().topicCheck().multipliedBy(2);
    }

    private boolean isStrangeForLong(TopicPartition tp) {
        long nowNs = timing.nowNs();
        return nowNs - strangeSinceNs.getOrDefault(tp, nowNs) >= maxWait().toNanos();
    }

    /**
     * The ledger has left the topic that the brokers report. Either one of them lags behind, or the ledger was taken for another Kafka
     * cluster's topic, by a node that knows no clusters. Then the topic partition gets a ledger in this cluster's own path.
     *
     * @throws RetriableException as long as that is not sure; it says what is waited for
     */
    void leave(OwnedPartition partition, LedgerState ledger, String cluster, String topicId) {
        String lags = "a lagging broker reports topic id " + topicId + ", which is older than "
                + ledger.topicId();
        String takenIn = TopicChange.from(ledger, topicId).map(TopicChange::cluster).orElse("");
        if (cluster.isEmpty() || cluster.equals(takenIn) || !partition.key().equals(partition.key().shared())) {
            throw new RetriableException(lags);
        }
        String either = lags
                + "; or another Kafka cluster has a group and a topic of these names, and a node of an older release"
                + " took the ledger for it";
        if (takenIn.isEmpty() && !isStrangeForLong(partition.topicPartition())) {
            strangeSinceNs.putIfAbsent(partition.topicPartition(), timing.nowNs());
            throw new RetriableException(either + ". This is assumed after " + maxWait().toSeconds() + " s");
        }
        log.record(partition.key() + ": another Kafka cluster has taken the ledger, for topic id " + ledger.topicId());
        partition.countIn(partition.key().in(cluster));
    }

    /**
     * To be asked after the last write to a ledger that was taken, and before anything is counted in it.
     *
     * @throws RetriableException the cluster has another one by now
     */
    void requireStillOurs(OwnedPartition partition, String cluster) {
        TopicPartition tp = partition.topicPartition();
        LedgerKey now = subscription.ledgers().names().find(cluster, subscription.group(), tp.topic(), tp.partition());
        if (!now.equals(partition.key())) {
            throw new RetriableException("while ledger " + partition.key() + " was taken it was replaced by " + now);
        }
        strangeSinceNs.remove(tp);
    }

    /** Gives a ledger back the id that it lost; {@code held} is ours. */
    Versioned<LedgerState> restore(OwnedPartition partition, Versioned<LedgerState> held) {
        LedgerState next = LostTopicId.restore(held.value(), subscription.ledgers().newToken(),
                timing.clock().millis());
        log.record(partition.key() + ": " + next.gaps().getLast().reason());
        return subscription.ledgers().replace(partition.key(), held.version(), next);
    }

    /** A ledger without an id takes the first that the brokers report; {@code held} is ours. */
    Versioned<LedgerState> learn(OwnedPartition partition, Versioned<LedgerState> held, String topicId) {
        LedgerState state = held.value();
        if (!state.topicId().equals(TopicIds.UNTOLD) || topicId.equals(TopicIds.UNTOLD)) {
            return held;
        }
        return subscription.ledgers()
                .replace(partition.key(), held.version(),
                        new LedgerState(topicId, state.nextOffset(), state.leaderEpoch(), state.owner(), state.epoch(),
                                state.counters(), state.gaps(), subscription.ledgers().newToken(),
                                state.formerTopicIds(), state.shard()));
    }

    /** The same while it is read; no block with messages of it may be on its way. */
    void learnWhileRead(OwnedPartition partition, String topicId) {
        try {
            partition.wrote(learn(partition, partition.heldLedger(), topicId));
        } catch (RuntimeException e) {
            log.failed(partition.topicPartition() + ": the id of its topic cannot be recorded yet", e);
        }
    }
}
