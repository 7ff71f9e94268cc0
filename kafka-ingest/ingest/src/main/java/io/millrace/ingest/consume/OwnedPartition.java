package io.millrace.ingest.consume;

import io.millrace.coordination.ledger.DeliveredOffsets;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.block.UnknownSchemaPolicy;
import io.millrace.ingest.source.TopicIds;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topic partition that the group has assigned to this consumer, from assignment to revocation; a new assignment makes a new
 * object. Owned by the consumer's thread. Durable is only the ledger.
 */
final class OwnedPartition {
    private static final Logger LOG = LoggerFactory.getLogger(OwnedPartition.class);

    private static final long RETRY_FORGOTTEN_NS = TimeUnit.SECONDS.toNanos(30);

    private final TopicPartition topicPartition;
    private LedgerKey key;
    private final Retry backoff;
    private PartitionPhase phase = PartitionPhase.ACQUIRING;
    private @Nullable Versioned<LedgerState> ledger;
    /** Next offset to decode: the end of the open block here. */
    private long readOffset;
    /** Leader epoch of the last decoded message, -1 if unknown. */
    private int readLeaderEpoch = -1;
    /** End of the block in flight here, or the ledger's next offset: where the open block begins. */
    private long dispatchedOffset;
    private int dispatchedLeaderEpoch = -1;
    /** When to leave a waiting phase. */
    private long wakeAtNs;
    /** Where the broker's log was found to differ from what we read; -1 if it was not. */
    private long divergentOffset = -1;
    /** Where reading went on as before although a broker had refused it; -1 if nowhere. */
    private long retriedOffset = -1;
    private long retriedAtNs;
    /** Of the last message that stopped a view; -1 for none. */
    private long suspectOffset = -1;
    private UnknownSchemaPolicy schemaDoubt = new UnknownSchemaPolicy();
    private @Nullable Retry fencedBackoff;
    /** Unix time of the last decoded message, and of the last one handed over. */
    private long readMs = -1;
    private long dispatchedMs = -1;
    /** The Unix time up to which all messages are committed; negative while it is not known. */
    private long upToDateMs = -1;
    /** Why this shard may not take its ledger; empty if that was not refused. */
    private String parkedFor = "";
    /** What outputs had got before a restore, for as long as ZooKeeper has that record. It is read whenever the ledger is taken. */
    private Optional<DeliveredOffsets> delivered = Optional.empty();

    OwnedPartition(TopicPartition topicPartition, LedgerKey key, Retry backoff, long nowNs) {
        this.topicPartition = topicPartition;
        this.key = key;
        this.backoff = backoff;
        this.wakeAtNs = nowNs;
    }

    TopicPartition topicPartition() {
        return topicPartition;
    }

    LedgerKey key() {
        return key;
    }

    /** Sets the ledger that this topic partition uses, before it is taken. */
    void countIn(LedgerKey located) {
        this.key = located;
    }

    PartitionPhase phase() {
        return phase;
    }

    Retry backoff() {
        return backoff;
    }

    Optional<Versioned<LedgerState>> ledger() {
        return Optional.ofNullable(ledger);
    }

    /** The ledger as of our last write. Only when it was acquired. */
    Versioned<LedgerState> heldLedger() {
        return Objects.requireNonNull(ledger, () -> topicPartition + " has no ledger in phase " + phase);
    }

    /** Grows over the whole assignment, so that two consumers that both believe they own it do not fence each other for ever. */
    Retry fencedBackoff(Timing timing) {
        if (fencedBackoff == null) {
            fencedBackoff = timing.newFencedBackoff();
        }
        return fencedBackoff;
    }

    UnknownSchemaPolicy schemaDoubt() {
        return schemaDoubt;
    }

    long suspectOffset() {
        return suspectOffset;
    }

    /** This message enters a block only after the views have passed it alone. */
    void suspect(long offset) {
        this.suspectOffset = offset;
    }

    String parkedFor() {
        return parkedFor;
    }

    void park(String why) {
        this.parkedFor = why;
    }

    long divergentOffset() {
        return divergentOffset;
    }

    void diverged(long offset) {
        this.divergentOffset = offset;
    }

    /** Whether it is the first time at this offset; one that was refused once and long ago does not count. */
    boolean retries(long offset, long nowNs) {
        boolean isFirst = retriedOffset != offset || nowNs - retriedAtNs > RETRY_FORGOTTEN_NS;
        retriedOffset = offset;
        retriedAtNs = nowNs;
        return isFirst;
    }

    long readOffset() {
        return readOffset;
    }

    long dispatchedOffset() {
        return dispatchedOffset;
    }

    int readLeaderEpoch() {
        return readLeaderEpoch;
    }

    /** Whether anything was decoded that is not committed yet. */
    boolean hasUncommitted() {
        return ledger != null && readOffset != ledger.value().nextOffset();
    }

    void become(PartitionPhase to, String reason) {
        become(to, reason, to == PartitionPhase.RUNNING);
    }

    /** @param isRoutine otherwise it is logged as a warning */
    void become(PartitionPhase to, String reason, boolean isRoutine) {
        if (to == phase) {
            return;
        }
        if (!phase.next().contains(to)) {
            throw new IllegalStateException(
                    topicPartition + ": no way from " + phase + " to " + to + " (" + reason + ")");
        }
        LOG.atLevel(isRoutine ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.WARN)
                .log("{}: {} -> {}: {}", key, phase, to, reason);
        phase = to;
        parkedFor = "";
    }

    /** The ledger is ours; reading starts at its next offset. */
    void acquired(Versioned<LedgerState> state) {
        this.ledger = state;
        this.readOffset = state.value().nextOffset();
        this.schemaDoubt = new UnknownSchemaPolicy(); // the log may be another one
        this.upToDateMs = -1;
        this.readMs = -1;
        this.dispatchedMs = -1;
        this.dispatchedOffset = readOffset;
        this.readLeaderEpoch = state.value().leaderEpoch();
        this.dispatchedLeaderEpoch = readLeaderEpoch;
    }

    void setDelivered(Optional<DeliveredOffsets> stored) {
        this.delivered = stored;
    }

    /** Offsets of an earlier topic of this name mean nothing. */
    private Optional<DeliveredOffsets> deliveredOfTopic() {
        return delivered.filter(stored -> !TopicIds.areOfTwo(stored.topicId(), heldLedger().value().topicId()));
    }

    /** Returns the outputs that have the message at the read offset already, and all others up to {@link #withheldEndExclusive}. */
    Set<String> withheldOutputs() {
        return deliveredOfTopic().map(stored -> stored.outputsThatHave(readOffset)).orElse(Set.of());
    }

    /** Returns the next offset for which other outputs are withheld; {@code Long.MAX_VALUE} if none is withheld now. */
    long withheldEndExclusive() {
        return deliveredOfTopic().map(stored -> stored.nextEndAfter(readOffset)).orElse(Long.MAX_VALUE);
    }

    /** Whether there is a record of delivered offsets that is of no more use once the ledger is at this offset. */
    boolean passesDelivered(long nextOffset) {
        return delivered.isPresent()
                && deliveredOfTopic().map(stored -> stored.outputsThatHave(nextOffset).isEmpty()).orElse(true);
    }

    /** A write of ours to the ledger succeeded. */
    void wrote(Versioned<LedgerState> state) {
        this.ledger = state;
        if (passesDelivered(state.value().nextOffset())) {
            delivered = Optional.empty();
        }
        if (state.value().nextOffset() == dispatchedOffset) {
            committedUntil(dispatchedMs);
        }
    }

    /** The next message has this Unix time; negative if it has none. */
    void took(long timestampMs) {
        if (upToDateMs < 0) {
            upToDateMs = timestampMs; // the first that is not committed
        }
        readMs = timestampMs;
    }

    /** All messages of before this moment are committed. */
    void committedUntil(long unixMs) {
        upToDateMs = Math.max(upToDateMs, unixMs);
    }

    long upToDateMs() {
        return upToDateMs;
    }

    /** Everything before {@code nextOffset} has been decoded. */
    void read(long nextOffset, int leaderEpoch) {
        this.readOffset = nextOffset;
        if (leaderEpoch >= 0) {
            this.readLeaderEpoch = leaderEpoch;
        }
    }

    /** The open block has been handed over. */
    void dispatched() {
        this.dispatchedOffset = readOffset;
        this.dispatchedLeaderEpoch = readLeaderEpoch;
        this.dispatchedMs = readMs;
    }

    /** The open block was dropped; with {@code alsoInFlight} the one before it, too. */
    void rewind(boolean alsoInFlight) {
        if (alsoInFlight) {
            dispatchedOffset = heldLedger().value().nextOffset();
            dispatchedLeaderEpoch = heldLedger().value().leaderEpoch();
        }
        readOffset = dispatchedOffset;
        readLeaderEpoch = dispatchedLeaderEpoch;
    }

    /** Where the client must stand to deliver {@link #readOffset()} next. */
    OffsetAndMetadata position() {
        Versioned<LedgerState> held = ledger;
        boolean isAtLedger = held != null && readOffset == held.value().nextOffset();
        int epoch = held != null && isAtLedger ? held.value().leaderEpoch() : readLeaderEpoch;
        return new OffsetAndMetadata(readOffset, epoch < 0 ? Optional.empty() : Optional.of(epoch), "");
    }

    void sleepUntil(long wakeNs) {
        this.wakeAtNs = wakeNs;
    }

    boolean isAwake(long nowNs) {
        return nowNs - wakeAtNs >= 0;
    }

    @Override
    public String toString() {
        return topicPartition + "[" + phase + " read=" + readOffset + "]";
    }
}
