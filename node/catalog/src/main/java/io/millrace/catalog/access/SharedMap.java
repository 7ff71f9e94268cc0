package io.millrace.catalog.access;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map by name whose versions share what they have in common. A change copies one bucket of 256, and two versions are
 * compared by the buckets in which they differ, so that a statement need not copy or store all users.
 */
public final class SharedMap<V> {
    private static final int BUCKETS = 256;

    private final Map<String, V>[] buckets;

    private SharedMap(Map<String, V>[] buckets) {
        this.buckets = buckets;
    }

    @SuppressWarnings("unchecked") // the array never leaves this class
    public static <V> SharedMap<V> empty() {
        Map<String, V>[] buckets = (Map<String, V>[]) new Map<?, ?>[BUCKETS];
        Arrays.fill(buckets, Map.of());
        return new SharedMap<>(buckets);
    }

    public Optional<V> get(String name) {
        return Optional.ofNullable(buckets[bucketOf(name)].get(name));
    }

    /** @param value null removes the name */
    public SharedMap<V> with(String name, @Nullable V value) {
        int index = bucketOf(name);
        Map<String, V> bucket = new HashMap<>(buckets[index]);
        bucket.compute(name, (_, _) -> value);
        Map<String, V>[] next = buckets.clone();
        next[index] = bucket;
        return new SharedMap<>(next);
    }

    /** In order of name. */
    public Stream<V> values() {
        return Arrays.stream(buckets)
                .flatMap(bucket -> bucket.entrySet().stream())
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue);
    }

    public Stream<V> unordered() {
        return Arrays.stream(buckets).flatMap(bucket -> bucket.values().stream());
    }

    /** The names that were added, removed or given another value. */
    @SuppressWarnings("ReferenceEquality") // a shared bucket need not be read
    public Set<String> changedSince(SharedMap<?> earlier) {
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < BUCKETS; i++) {
            if (buckets[i] != earlier.buckets[i]) {
                Stream.concat(buckets[i].keySet().stream(), earlier.buckets[i].keySet().stream())
                        .filter(name -> !get(name).equals(earlier.get(name)))
                        .forEach(names::add);
            }
        }
        return names;
    }

    private static int bucketOf(String name) {
        return Math.floorMod(name.hashCode(), BUCKETS);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SharedMap<?> map && Arrays.equals(buckets, map.buckets);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(buckets);
    }
}
