package io.millrace.storage.replica;

import io.millrace.coordination.log.LogEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Passes the log entries that this node has committed to one table from the inserting threads to the thread that owns the replica. If such
 * an entry is the next one in the log, the replica applies it without reading the log, so a block needs only one round trip to ZooKeeper.
 */
final class OwnEntries {
    /**
     * How long the replica's thread puts off reading the log while a commit of this node is in flight. ZooKeeper triggers the log's watch
     * just before it answers the writer, and that answer makes the read unnecessary.
     */
    static final Duration REPLY_WAIT = Duration.ofMillis(10);

    /**
     * A committed log entry that an inserting thread hands to the replica.
     *
     * @param batch makes the applied entry durable in one write with the entries of the commit's other tables
     */
    record Offer(long logIndex, LogEntry entry, SharedBatch batch) {}

    private final AtomicInteger commitCount = new AtomicInteger();
    /**
     * The entries that the replica has not taken yet, by log index. The map stays small, because each inserting thread waits until its
     * entry is applied, or for a timeout.
     */
    private final NavigableMap<Long, Offer> offers = new ConcurrentSkipListMap<>();
    /** When the replica began to put off a read of the log; empty if it is not waiting. Used only by the replica's thread. */
    private OptionalLong waitingSinceNs = OptionalLong.empty();

    /**
     * Notes that a commit to this table is in flight. The caller must call {@link #commitEnded} after it has offered the commit's entries.
     */
    void commitBegins() {
        commitCount.incrementAndGet();
    }

    void commitEnded() {
        commitCount.decrementAndGet();
    }

    void offer(Offer offer) {
        offers.put(offer.logIndex(), offer);
    }

    /**
     * Removes all offered entries, and returns those that follow the applied index without a gap. The replica reads the others from the
     * log.
     */
    List<Offer> take(long appliedIndex) {
        List<Offer> next = new ArrayList<>();
        for (var first = offers.pollFirstEntry(); first != null; first = offers.pollFirstEntry()) {
            if (first.getKey() == appliedIndex + 1 + next.size()) {
                next.add(first.getValue());
            } else {
                first.getValue().batch().leave();
            }
        }
        return next;
    }

    /**
     * Returns whether the replica should put off reading the log for a moment, because a commit of this node may be about to offer its
     * entry.
     */
    boolean isReplyAwaited(long nowNs) {
        if (commitCount.get() > 0 || !offers.isEmpty()) {
            long sinceNs = waitingSinceNs.orElse(nowNs);
            waitingSinceNs = OptionalLong.of(sinceNs);
            if (nowNs - sinceNs < REPLY_WAIT.toNanos()) {
                return true;
            }
        }
        waitingSinceNs = OptionalLong.empty();
        return false;
    }

    boolean isWaiting(long nowNs) {
        return waitingSinceNs.isPresent() && nowNs - waitingSinceNs.getAsLong() < 2 * REPLY_WAIT.toNanos();
    }
}
