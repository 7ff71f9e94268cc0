package io.millrace.server.login;

import io.millrace.coordination.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Says how long the answer to each wrong password waits, so that nobody can try many: twice as long with each one
 * from the same address or for the same name. Right passwords never wait. Thread-safe; in memory only.
 */
final class WrongPasswords {
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    /** 3.2 s at most: clients wait 10 s and more for an answer. */
    private static final int MAX_DOUBLINGS = 5;
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(5);
    /** Addresses and names together; of more the oldest are forgotten. */
    private static final int MAX_KEPT = 10_000;

    private final Ticker ticker;
    /** By address, and by the hash of a name, since a name that somebody made up may be long. In order of their last one. */
    private final Map<Object, Recent> recent = new LinkedHashMap<>();

    private record Recent(int count, long lastNs) {}

    WrongPasswords(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Of one more. */
    synchronized Duration delay(String name, InetAddress from) {
        int count = Math.max(next(from), next(name.hashCode()));
        return FIRST_DELAY.multipliedBy(1L << Math.min(count - 1, MAX_DOUBLINGS));
    }

    private int next(Object key) {
        long nowNs = ticker.nanoTime();
        Recent last = recent.remove(key);
        int count = last == null || nowNs - last.lastNs() > FORGOTTEN_AFTER.toNanos()
                ? 1
                : Math.min(last.count() + 1, MAX_DOUBLINGS + 1);
        recent.put(key, new Recent(count, nowNs));
        if (recent.size() > MAX_KEPT) {
            recent.remove(recent.keySet().iterator().next());
        }
        return count;
    }
}
