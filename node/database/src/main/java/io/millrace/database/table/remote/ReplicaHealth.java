package io.millrace.database.table.remote;

import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** How often each node has lately failed this node's queries, or lacked rows for them. The counts halve every minute. Any thread. */
public final class ReplicaHealth {
    private static final Duration HALF_LIFE = Duration.ofMinutes(1);
    /** So that a node is trusted again at most ten minutes after its last failure. */
    private static final int MAX_COUNT = 1000;

    private final Ticker ticker;
    private final Map<String, Counts> byNode = new HashMap<>();

    private record Counts(int errors, int slowdowns, long sinceNs) {}

    ReplicaHealth(Ticker ticker) {
        this.ticker = ticker;
    }

    public synchronized int errors(String node) {
        return now(node).errors();
    }

    public synchronized int slowdowns(String node) {
        return now(node).slowdowns();
    }

    synchronized void failed(String node) {
        Counts old = now(node);
        byNode.put(node, new Counts(Math.min(MAX_COUNT, old.errors() + 1), old.slowdowns(), old.sinceNs()));
    }

    synchronized void lackedRows(String node) {
        Counts old = now(node);
        byNode.put(node, new Counts(old.errors(), Math.min(MAX_COUNT, old.slowdowns() + 1), old.sinceNs()));
    }

    private Counts now(String node) {
        long nowNs = ticker.nanoTime();
        Counts old = byNode.getOrDefault(node, new Counts(0, 0, nowNs));
        int halvings = (int) Math.min(Integer.SIZE - 1, (nowNs - old.sinceNs()) / HALF_LIFE.toNanos());
        int errors = old.errors() >> halvings;
        int slowdowns = old.slowdowns() >> halvings;
        return new Counts(errors, slowdowns,
                errors + slowdowns == 0 ? nowNs : old.sinceNs() + halvings * HALF_LIFE.toNanos());
    }
}
