package io.millrace.server.link;

import io.millrace.coordination.link.LinkReports;
import io.millrace.coordination.link.MedianClock;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Gives the node's {@link MedianClock} the readings of the other clocks. Owned by the thread {@code links}. */
final class ClockVotes {
    private static final Duration ZOOKEEPER_INTERVAL = Duration.ofMinutes(1);
    private static final Duration REPORTED_SKEW = Duration.ofSeconds(10);

    private final ReplicaContext context;
    private final MedianClock clock;
    private Optional<MedianClock.Reading> ofZooKeeper = Optional.empty();

    ClockVotes(ReplicaContext context) {
        this.context = context;
        this.clock = context.links().clock();
    }

    /**
     * If the cluster has other nodes and none has told its time, ZooKeeper's clock is the second one. It does not count otherwise, because it
     * may be the clock of one of the nodes.
     *
     * @throws RuntimeException of {@link LinkReports#zooKeeperTimeMs}; the former readings stay
     */
    void follow(Map<String, MedianClock.Reading> ofPeers, boolean hasPeers) {
        if (!ofPeers.isEmpty() || !hasPeers) {
            ofZooKeeper = Optional.empty();
            clock.follow(ofPeers.values());
            return;
        }
        boolean isRecent = ofZooKeeper
                .filter(last -> context.ticker().nanoTime() - last.atNs() < ZOOKEEPER_INTERVAL.toNanos())
                .isPresent();
        if (!isRecent && context.znodes().sessionState().isConnected()) {
            MedianClock.Reading reading = new MedianClock.Reading(LinkReports.zooKeeperTimeMs(context.znodes()),
                    context.ticker().nanoTime());
            ofZooKeeper = Optional.of(reading);
            clock.follow(List.of(reading));
        }
    }

    /** Returns a sentence for each node whose clock is far from the median. */
    List<String> failures(Map<String, MedianClock.Reading> ofPeers) {
        long nowNs = context.ticker().nanoTime();
        long medianMs = clock.millis();
        Map<String, Long> leadsMs = new TreeMap<>(Map.of(context.fence().node(), clock.ownLead().toMillis()));
        ofPeers.forEach((node, reading) -> leadsMs.put(node, reading.unixMsAt(nowNs) - medianMs));
        return leadsMs.entrySet()
                .stream()
                .filter(each -> Math.abs(each.getValue()) > REPORTED_SKEW.toMillis())
                .map(each -> "The clock of node " + each.getKey() + " is more than " + REPORTED_SKEW.toSeconds() + " s "
                        + (each.getValue() > 0 ? "ahead of" : "behind")
                        + " the cluster's. Rows expire by the cluster's.")
                .toList();
    }
}
