package io.millrace.storage.table;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A count for each table partition, and the highest of them. Not thread-safe. */
final class PartitionCounts {
    private final Map<String, Integer> counts = new HashMap<>();
    /** For each count, how many table partitions have it. */
    private final NavigableMap<Integer, Integer> partitionsByCount = new TreeMap<>();

    void add(String partition, int step) {
        int after = addTo(counts, partition, step);
        if (after != step) {
            addTo(partitionsByCount, after - step, -1);
        }
        if (after != 0) {
            addTo(partitionsByCount, after, 1);
        }
    }

    /** Returns the new count. One of zero leaves the map. */
    static <K> int addTo(Map<K, Integer> counts, K key, int step) {
        int count = counts.merge(key, step, Integer::sum);
        if (count == 0) {
            counts.remove(key);
        }
        return count;
    }

    int highest() {
        return partitionsByCount.isEmpty() ? 0 : partitionsByCount.lastKey();
    }
}
