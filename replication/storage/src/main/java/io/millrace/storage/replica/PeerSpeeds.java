package io.millrace.storage.replica;

import io.millrace.coordination.time.Ticker;
import io.millrace.storage.replica.Peers.Peer;
import io.millrace.storage.transfer.PeerAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which nodes have been slow to send parts. <i>Slowness</i> is how many times longer a transfer took than it may take on a poor
 * but working network. It fades, so that a slow node is tried again. For any thread.
 */
final class PeerSpeeds {
    private static final double POOR_LATENCY_NS = 100e6;
    /** 1 MB a second. */
    private static final double POOR_NS_PER_BYTE = 1_000;
    private static final double HALF_LIFE_NS = 15e9;

    private record Measurement(double slowness, long atNs) {}

    private final Ticker ticker;
    /** Only the slow peers. */
    private final Map<PeerAddress, Measurement> measured = new HashMap<>();

    PeerSpeeds(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Without bytes, a quick answer says nothing of the peer's speed: it may be a refusal. */
    synchronized void measure(Peer peer, long receivedBytes, long elapsedNs) {
        double slowness = elapsedNs / (POOR_LATENCY_NS + receivedBytes * POOR_NS_PER_BYTE);
        if (receivedBytes > 0 || slowness > slowness(peer)) {
            measured.put(peer.address(), new Measurement(slowness, ticker.nanoTime()));
        }
        measured.values().removeIf(each -> faded(each) <= 1);
    }

    synchronized boolean isSlow(Peer peer) {
        return slowness(peer) > 1;
    }

    /** Those that are not slow keep their order. */
    synchronized List<Peer> fastestFirst(List<Peer> peers) {
        Map<Peer, Double> now = new HashMap<>();
        peers.forEach(peer -> now.put(peer, slowness(peer)));
        return peers.stream().sorted(Comparator.comparingDouble(peer -> now.getOrDefault(peer, 1.0))).toList();
    }

    /** At least 1. */
    private double slowness(Peer peer) {
        Measurement last = measured.get(peer.address());
        return last == null ? 1 : Math.max(1, faded(last));
    }

    private double faded(Measurement measurement) {
        return measurement.slowness() * Math.pow(0.5, (ticker.nanoTime() - measurement.atNs()) / HALF_LIFE_NS);
    }
}
