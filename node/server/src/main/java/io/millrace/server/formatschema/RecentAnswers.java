package io.millrace.server.formatschema;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** An LRU cache. Any thread. */
final class RecentAnswers<K, V> {
    /** Added to each weight, so that the number of entries is bounded too. */
    private static final int ENTRY_CHARS = 1024;

    private record Weighed<V>(V value, long chars) {}

    private final LinkedHashMap<K, Weighed<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxChars;
    private long chars;

    RecentAnswers(long maxChars) {
        this.maxChars = maxChars;
    }

    synchronized @Nullable V find(K key) {
        Weighed<V> found = entries.get(key);
        return found == null ? null : found.value();
    }

    synchronized void put(K key, V value, long weightChars) {
        Weighed<V> old = entries.put(key, new Weighed<>(value, weightChars + ENTRY_CHARS));
        chars += weightChars + ENTRY_CHARS - (old == null ? 0 : old.chars());
        while (chars > maxChars) {
            chars -= entries.pollFirstEntry().getValue().chars();
        }
    }
}
