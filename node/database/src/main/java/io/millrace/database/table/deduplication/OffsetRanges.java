package io.millrace.database.table.deduplication;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of Kafka offsets, kept as ranges that include both of their ends. Not thread-safe. */
final class OffsetRanges {
    /** Maps the first offset of each range to its last offset. The ranges do not overlap. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    void add(long first, long last) {
        long from = first;
        long to = last;
        while (overlaps(from, to)) {
            Map.Entry<Long, Long> other = ranges.floorEntry(to);
            from = Math.min(from, other.getKey());
            to = Math.max(to, other.getValue());
            ranges.remove(other.getKey());
        }
        ranges.put(from, to);
    }

    boolean overlaps(long first, long last) {
        Map.Entry<Long, Long> below = ranges.floorEntry(last);
        return below != null && below.getValue() >= first;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }
}
