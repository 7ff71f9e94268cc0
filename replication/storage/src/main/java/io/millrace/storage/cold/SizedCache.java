package io.millrace.storage.cold;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Values on the heap, up to a size. The least recently used go first, and the newest stays in any case. For any thread. */
final class SizedCache<K, V> {
    private final long limitBytes;
    private final ToLongFunction<V> sizeBytes;
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private long heldBytes;

    SizedCache(long limitBytes, ToLongFunction<V> sizeBytes) {
        this.limitBytes = limitBytes;
        this.sizeBytes = sizeBytes;
    }

    synchronized @Nullable V find(K key) {
        return values.get(key);
    }

    /** It does not count as a use. */
    synchronized boolean has(K key) {
        return values.containsKey(key);
    }

    synchronized void put(K key, V value) {
        V former = values.put(key, value);
        heldBytes += sizeBytes.applyAsLong(value) - (former == null ? 0 : sizeBytes.applyAsLong(former));
        for (Iterator<V> oldest = values.values().iterator(); heldBytes > limitBytes && values.size() > 1;) {
            heldBytes -= sizeBytes.applyAsLong(oldest.next());
            oldest.remove();
        }
    }

    synchronized void remove(K key) {
        V former = values.remove(key);
        heldBytes -= former == null ? 0 : sizeBytes.applyAsLong(former);
    }

    synchronized void clear() {
        values.clear();
        heldBytes = 0;
    }
}
