package io.millrace.storage.replica;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.table.Tables;
import java.time.Duration;
import java.util.Optional;

/** Step 4 of following: publishes how far this one is, and sees whether the others keep up. Owned by the replica's thread. */
final class ProgressPublisher {
    private static final long INTERVAL_NS = Duration.ofSeconds(1).toNanos();
    /** The other replicas are looked at after this many entries at the earliest, so a quiet table never asks. */
    private static final int ENTRIES_BETWEEN_LOOKS = 50;
    /** They have this many of their intervals to publish what this one had at its last look. */
    private static final int INTERVALS_TO_CATCH_UP = 5;

    private final ReplicaContext context;
    private final ReplicaRegistry registry;
    private final ReplicaSpec spec;
    private final PollInterval pace;
    private Progress published = Progress.NOTHING.at(Long.MIN_VALUE);
    private long publishedAtNs;
    /** The index before the blocks from Kafka at the end of the log, or the greatest long if the last entry is another. */
    private volatile long streamStart = Long.MAX_VALUE;
    private long lookedAtIndex = TableLog.START;
    private long lookedAtNs;
    private volatile Optional<String> laggingPeer = Optional.empty();

    ProgressPublisher(ReplicaContext context, ReplicaRegistry registry, ReplicaSpec spec, PollInterval pace) {
        this.pace = pace;
        this.lookedAtNs = context.ticker().nanoTime();
        this.context = context;
        this.registry = registry;
        this.spec = spec;
    }

    /** What this process has published last; below {@code TableLog.START} if nothing. */
    long publishedIndex() {
        return published.appliedIndex();
    }

    /** For any thread. */
    Optional<String> laggingPeer() {
        return laggingPeer;
    }

    /** This index, or the one before the latest blocks from Kafka: replicas are slow to publish those. For any thread. */
    long promptlyPublished(long index) {
        return Math.min(index, streamStart);
    }

    void applied(IndexedEntry next) {
        boolean isStreaming = next.entry() instanceof LogEntry.PartsAdded added
                && added.parts().stream().anyMatch(part -> !part.sourceRanges().isEmpty());
        streamStart = isStreaming ? Math.min(streamStart, next.index() - 1) : Long.MAX_VALUE;
    }

    void publish(Progress now, boolean isIdle) {
        long nowNs = context.ticker().nanoTime();
        boolean isDue = published.appliedIndex() >= streamStart
                ? nowNs - publishedAtNs >= pace.streamingPublication().toNanos()
                : isIdle || nowNs - publishedAtNs > INTERVAL_NS;
        lookAtPeers(now.appliedIndex(), nowNs);
        if (now.equals(published) || !isDue) {
            return;
        }
        context.failpoints().reach(ReplicaFailpoints.BEFORE_PUBLISH);
        try {
            registry.publishApplied(context.fence(), spec.replica(), now.appliedIndex(), now.stateHash());
        } catch (SupersededException e) {
            throw e;
        } catch (ConflictException e) {
            registerAgain();
            throw e;
        }
        context.failpoints().reach(ReplicaFailpoints.AFTER_PUBLISH);
        published = now;
        publishedAtNs = nowNs;
    }

    private void lookAtPeers(long appliedIndex, long nowNs) {
        boolean isWorthALook = laggingPeer.isPresent()
                || (streamStart < appliedIndex && appliedIndex - lookedAtIndex >= ENTRIES_BETWEEN_LOOKS);
        if (!isWorthALook || nowNs - lookedAtNs < INTERVALS_TO_CATCH_UP * pace.streamingPublication().toNanos()) {
            return;
        }
        lookedAtNs = nowNs;
        laggingPeer = registry.list()
                .stream()
                .filter(each -> each.isAlive() && !each.replica().equals(spec.replica())
                        && each.state().appliedIndex() < lookedAtIndex)
                .map(ReplicaStatus::replica)
                .findFirst();
        lookedAtIndex = appliedIndex;
    }

    /** The replica was dropped while it had no session. Unregistered, it would insert parts that nobody can fetch. */
    private void registerAgain() {
        context.fence()
                .readSettled(() -> new Tables(context.znodes()).head(spec.path(), spec.tableId().toString()))
                .ifPresent(_ -> registry.register(spec.replica(), context.fence().node()));
    }
}
