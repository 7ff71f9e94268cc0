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
 * The log entries that this node has written to one table, on their way from the inserting threads to the replica's owner. An entry that is
 * the next one is applied without reading the log, so a block needs one round trip to ZooKeeper.
 */
final class OwnEntries {
    /** ZooKeeper notifies the watch just before it answers the writer. For so long the owner waits for that answer instead of reading. */
    static final Duration REPLY_WAIT = Duration.ofMillis(10);

    /** @param batch makes the entry durable together with those of the commit's other tables */
    record Offer(long logIndex, LogEntry entry, SharedBatch batch) {}

    private final AtomicInteger commitCount = new AtomicInteger();
    /** No more than there are inserting threads, since each waits until its entry is applied or for a timeout. */
    private final NavigableMap<Long, Offer> offers = new ConcurrentSkipListMap<>();
    /** Owner thread only. */
    private OptionalLong waitingSinceNs = OptionalLong.empty();

    /** Pair it with {@link #commitEnded}, which comes after the offers of that commit. */
    void commitBegins() {
        commitCount.incrementAndGet();
    }

    void commitEnded() {
        commitCount.decrementAndGet();
    }

    void offer(Offer offer) {
        offers.put(offer.logIndex(), offer);
    }

    /** The offers that follow the applied index without a gap. All others are dropped: their entries are read from the log. */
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

    /** Whether the owner should put off a read of the log that is due. */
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
