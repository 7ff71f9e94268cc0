package io.millrace.storage.journal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * @param look     how often the keeper checks the ledgers, and what has changed
 * @param copyInterval how often it reads the whole znode copy
 * @param kept     how long log tails and intents stay
 * @param maxBytes of log tails and intents; beyond it the oldest go in any case
 */
public record JournalLimits(Duration look, Duration copyInterval, Duration kept, long maxBytes) {

    public static final JournalLimits DEFAULT = new JournalLimits(Duration.ofSeconds(2), Duration.ofMinutes(3),
            Duration.ofMinutes(10), 64L << 20);

    /**
     * The spans that are to be trimmed now.
     *
     * @param spanBytes    by the number of the span
     * @param wholeSinceMs since when every shard has had a live node. Its replicas then had the time to apply what is trimmed
     * @param copiedAtMs when the whole znode copy was read
     */
    List<Long> outdated(SortedMap<Long, Long> spanBytes, long nowMs, long wholeSinceMs, long copiedAtMs) {
        long keptFromMs = nowMs - kept.toMillis();
        long leftBytes = spanBytes.values().stream().mapToLong(Long::longValue).sum();
        List<Long> spans = new ArrayList<>();
        for (Map.Entry<Long, Long> span : spanBytes.entrySet()) {
            long endMs = (span.getKey() + 1) * Journal.SPAN_MS;
            boolean isOld = wholeSinceMs <= keptFromMs && endMs <= Math.min(keptFromMs, copiedAtMs);
            boolean isCurrent = span.getKey() == nowMs / Journal.SPAN_MS;
            if (isOld || (leftBytes > maxBytes && !isCurrent)) {
                spans.add(span.getKey());
                leftBytes -= span.getValue();
            }
        }
        return spans;
    }
}
