package io.millrace.coordination.link;

import io.millrace.coordination.time.Retry;
import java.time.Duration;
import java.util.Optional;

/**
 * Step 3: when a node drains itself, and when it comes back. Short trouble drains nobody. A node that is drained again and again rests
 * longer each time before it comes back, so that a link which comes and goes does not keep the consumer groups rebalancing. Pure.
 *
 * @param trouble    the last one that was found; empty at work
 * @param sinceNs    when the phase began, by the ticker
 * @param lookCount  how often in a row trouble was found. A process that has stood still has seen much time pass, but has not looked
 * @param drainCount how often the node was drained lately
 */
public record SelfDrain(Phase phase, Optional<Trouble> trouble, long sinceNs, int lookCount, int drainCount) {
    public static final SelfDrain NONE = new SelfDrain(Phase.AT_WORK, Optional.empty(), 0, 0, 0);

    private static final int LOOKS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** ZooKeeper's servers may need some seconds to elect a leader. */
    private static final Duration ZOOKEEPER_PATIENCE = Duration.ofSeconds(10);
    private static final Retry RESTS = Retry.doubling(Duration.ofSeconds(10), Duration.ofMinutes(2));
    /** After so long at work, earlier drains are forgotten. */
    private static final Duration MEMORY = Duration.ofMinutes(5);

    /** The phases follow each other in this order, and trouble that ends or returns leads one back. */
    public enum Phase {
        AT_WORK, DOUBTING, DRAINED, RESTING
    }

    /** @param isReplaced whether another node is at work that can take this one's share */
    public SelfDrain next(Optional<Trouble> found, boolean isReplaced, long nowNs) {
        Duration elapsed = Duration.ofNanos(nowNs - sinceNs);
        if (found.isEmpty()) {
            SelfDrain atWork = new SelfDrain(Phase.AT_WORK, found, nowNs, 0, drainCount);
            return switch (phase) {
                case AT_WORK -> this;
                case DOUBTING -> atWork;
                case DRAINED ->
                    new SelfDrain(Phase.RESTING, trouble, nowNs, 0, drainCount).next(found, isReplaced, nowNs);
                case RESTING -> isReplaced && elapsed.compareTo(rest()) < 0 ? this : atWork;
            };
        }
        Duration patience = found.get().kind() == Trouble.Kind.ZOOKEEPER ? ZOOKEEPER_PATIENCE : PATIENCE;
        return switch (phase) {
            case AT_WORK ->
                new SelfDrain(Phase.DOUBTING, found, nowNs, 1, elapsed.compareTo(MEMORY) > 0 ? 0 : drainCount);
            case DOUBTING -> isReplaced && lookCount + 1 >= LOOKS && elapsed.compareTo(patience) >= 0
                    ? new SelfDrain(Phase.DRAINED, found, nowNs, 0, drainCount + 1)
                    : new SelfDrain(Phase.DOUBTING, found, sinceNs, Math.min(LOOKS, lookCount + 1), drainCount);
            case DRAINED, RESTING -> new SelfDrain(Phase.DRAINED, found, nowNs, 0, drainCount);
        };
    }

    private Duration rest() {
        return drainCount < 2 ? Duration.ZERO : RESTS.pauseAfter(drainCount - 2L);
    }

    public boolean isDrained() {
        return phase == Phase.DRAINED || phase == Phase.RESTING;
    }

    /** Why the node refuses INSERTs; empty if it takes them. */
    public Optional<Trouble> insertRefusal() {
        return trouble.filter(each -> phase == Phase.DRAINED && each.refusesInserts());
    }

    /**
     * Why load balancers should turn away; empty if they need not. A node that lacks only a broker answers as well as any other.
     *
     * @param connectedPeer a node that has had a session with ZooKeeper for a while. Without one, ZooKeeper may be down for all
     */
    public Optional<String> whyUnready(Optional<String> connectedPeer) {
        return trouble.filter(each -> isDrained() && each.kind() != Trouble.Kind.BROKERS).flatMap(each -> {
            if (phase == Phase.RESTING) {
                return Optional
                        .of("this node was drained " + drainCount + " times lately, and waits " + rest().toSeconds()
                                + " s for its links to hold");
            }
            return each.kind() == Trouble.Kind.ZOOKEEPER
                    ? connectedPeer
                            .map(peer -> "this node " + each.text() + ", and node " + peer + " goes on without it")
                    : Optional.of("this node " + each.text() + ", and has left its work to the other nodes");
        });
    }
}
