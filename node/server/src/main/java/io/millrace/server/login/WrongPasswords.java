package io.millrace.server.login;

import io.millrace.coordination.time.Ticker;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Says how long the answer to each wrong password waits, so that nobody can try many: twice as long with each one
 * from the same address or for the same name.   Thread-safe; in memory only.
 */
final class WrongPasswords {
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    /** 3.2 s at most: clients wait 10 s and more for an answer. */
    private static final int MAX_DOUBLINGS = 5;
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(5);
    /** The limit on addresses and names together; beyond it the oldest are forgotten. */
    private static final int MAX_KEPT = 10_000;

    private final Ticker ticker;
    /** Keyed by address or name, in order of their last wrong password. */
    private final Map<Object, Recent> recent = new LinkedHashMap<>();

    private record Recent(int count, long lastNs) {}

    WrongPasswords(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Counts one more wrong password, and returns its delay. */
    synchronized Duration delay(String name, InetAddress from) {
        int count = Math.max(next(keyOf(from)), next(keyOf(name)));
        return FIRST_DELAY.multipliedBy(1L << Math.min(count - 1, MAX_DOUBLINGS));
    }

    /** A name comes from the client, and may be long. */
    static Object keyOf(String name) {
        return name.hashCode();
    }

    /** With IPv6, one machine can choose among all addresses of a /64. */
    static Object keyOf(InetAddress address) {
        return address instanceof Inet6Address ? (Object) ByteBuffer.wrap(address.getAddress()).getLong() : address;
    }

    /** The number of recent wrong passwords that count for the delay. */
    synchronized int count(Object key) {
        Recent last = recent.get(key);
        return last == null || ticker.nanoTime() - last.lastNs() > FORGOTTEN_AFTER.toNanos() ? 0 : last.count();
    }

    private int next(Object key) {
        int count = Math.min(count(key) + 1, MAX_DOUBLINGS + 1);
        recent.remove(key);
        recent.put(key, new Recent(count, ticker.nanoTime()));
        if (recent.size() > MAX_KEPT) {
            recent.remove(recent.keySet().iterator().next());
        }
        return count;
    }
}
