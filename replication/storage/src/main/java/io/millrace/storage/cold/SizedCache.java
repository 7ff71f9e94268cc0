package io.millrace.storage.cold;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Values on the heap, up to a size. The newest stays in any case. Of two others, drawn at random, the less recently used is evicted. With
 * strict LRU, a repeated scan that is a little too large would find nothing. For any thread.
 */
final class SizedCache<K, V> {
    private final long limitBytes;
    private final ToLongFunction<V> sizeBytes;
    private final Map<K, Held<K, V>> byKey = new HashMap<>();
    private final List<Held<K, V>> all = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long heldBytes;
    private long useCount;

    private static final class Held<K, V> {
        final K key;
        final V value;
        int position;
        long lastUse;

        Held(K key, V value, int position, long lastUse) {
            this.key = key;
            this.value = value;
            this.position = position;
            this.lastUse = lastUse;
        }
    }

    SizedCache(long limitBytes, ToLongFunction<V> sizeBytes) {
        this.limitBytes = limitBytes;
        this.sizeBytes = sizeBytes;
    }

    synchronized @Nullable V find(K key) {
        Held<K, V> held = byKey.get(key);
        if (held == null) {
            return null;
        }
        held.lastUse = ++useCount;
        return held.value;
    }

    /** It does not count as a use. */
    synchronized boolean has(K key) {
        return byKey.containsKey(key);
    }

    synchronized void put(K key, V value) {
        remove(key);
        heldBytes += sizeBytes.applyAsLong(value);
        while (heldBytes > limitBytes && !all.isEmpty()) {
            Held<K, V> one = all.get(random.nextInt(all.size()));
            Held<K, V> other = all.get(random.nextInt(all.size()));
            remove(one.lastUse < other.lastUse ? one.key : other.key);
        }
        Held<K, V> held = new Held<>(key, value, all.size(), ++useCount);
        all.add(held);
        byKey.put(key, held);
    }

    synchronized void remove(K key) {
        Held<K, V> held = byKey.remove(key);
        if (held != null) {
            Held<K, V> last = all.getLast();
            last.position = held.position;
            all.set(held.position, last);
            all.removeLast();
            heldBytes -= sizeBytes.applyAsLong(held.value);
        }
    }

    synchronized void clear() {
        byKey.clear();
        all.clear();
        heldBytes = 0;
    }
}
