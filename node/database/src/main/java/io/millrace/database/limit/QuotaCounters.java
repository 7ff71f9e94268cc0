package io.millrace.database.limit;

import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.QuotaResource;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The counters of one quota, by key and interval. Thread-safe. */
final class QuotaCounters {
    /** Clients choose keys. Those beyond this limit share {@link #OTHER_KEYS}, so that they neither fill the heap nor evict counters. */
    static final int MAX_KEYS = 10_000;
    static final String OTHER_KEYS = "(other keys)";

    /** By key, and by the interval's length in seconds. */
    private final Map<String, Map<Long, Window>> byKey = new HashMap<>();
    private Quota quota;
    private Map<Long, Map<QuotaResource, Long>> maxima = Map.of();
    private long sweptAtSecond;

    /** Times are seconds since the epoch. */
    private record Window(long start, long seconds, Map<QuotaResource, Long> used) {
        boolean isOver(Instant now) {
            return now.getEpochSecond() >= start + seconds;
        }
    }

    record Excess(QuotaResource resource, long used, long max, IntervalUsage interval) {}

    QuotaCounters(Quota quota) {
        this.quota = quota;
        redefine(quota);
    }

    synchronized Quota quota() {
        return quota;
    }

    /** Intervals that keep their length keep their counts. */
    synchronized void redefine(Quota changed) {
        if (changed.key() != quota.key()) {
            byKey.clear();
        }
        quota = changed;
        maxima = new HashMap<>();
        changed.intervals().forEach(interval -> maxima.put(interval.seconds(), Quota.maxima(interval)));
        byKey.values().forEach(windows -> windows.keySet().retainAll(maxima.keySet()));
    }

    /**
     * Adds to all intervals.
     *
     * @param checked what must be within its limit afterwards
     * @param runningNs time that has passed, and is not counted yet
     */
    synchronized Optional<Excess> add(String key, Map<QuotaResource, Long> amounts, List<QuotaResource> checked,
            long runningNs, Instant now) {
        String counted = countedAs(key, now);
        Map<Long, Window> windows = byKey.computeIfAbsent(counted, _ -> new HashMap<>());
        Optional<Excess> first = Optional.empty();
        for (QuotaInterval interval : quota.intervals()) {
            Window window = present(windows, counted, interval, now);
            windows.put(interval.seconds(), window);
            amounts.forEach((resource, amount) -> window.used().merge(resource, amount, QuotaCounters::sum));
            for (QuotaResource resource : checked) {
                long used = window.used().getOrDefault(resource, 0L)
                        + (resource == QuotaResource.EXECUTION_TIME ? runningNs : 0);
                long max = maximaOf(window).getOrDefault(resource, Long.MAX_VALUE);
                if (used > max && first.isEmpty()) {
                    first = Optional.of(new Excess(resource, used, max, usage(window)));
                }
            }
        }
        return first;
    }

    synchronized Set<String> keys() {
        return new TreeSet<>(byKey.keySet());
    }

    synchronized List<IntervalUsage> usage(String key, Instant now) {
        String counted = countedAs(key, now);
        List<IntervalUsage> all = new ArrayList<>();
        for (QuotaInterval interval : quota.intervals()) {
            all.add(usage(present(byKey.getOrDefault(counted, Map.of()), counted, interval, now)));
        }
        return all;
    }

    private IntervalUsage usage(Window window) {
        return new IntervalUsage(Instant.ofEpochSecond(window.start()), Duration.ofSeconds(window.seconds()),
                window.used(), maximaOf(window));
    }

    private Map<QuotaResource, Long> maximaOf(Window window) {
        return maxima.getOrDefault(window.seconds(), Map.of());
    }

    private String countedAs(String key, Instant now) {
        if (byKey.size() >= MAX_KEYS && !byKey.containsKey(key) && sweptAtSecond != now.getEpochSecond()) {
            sweptAtSecond = now.getEpochSecond();
            byKey.values().removeIf(windows -> windows.values().stream().allMatch(window -> window.isOver(now)));
        }
        return byKey.size() < MAX_KEYS || byKey.containsKey(key) ? key : OTHER_KEYS;
    }

    private Window present(Map<Long, Window> windows, String key, QuotaInterval interval, Instant now) {
        Window last = windows.get(interval.seconds());
        if (last != null && !last.isOver(now)) {
            return last;
        }
        // The same shift on all nodes, and after a restart.
        long shift = interval.isRandomized() ? (long) key.hashCode() * 1_000_003 + quota.id().hashCode() : 0;
        long second = now.getEpochSecond();
        return new Window(second - Math.floorMod(second - shift, interval.seconds()), interval.seconds(),
                new EnumMap<>(QuotaResource.class));
    }

    private static long sum(long used, long more) {
        return used + Math.min(more, Long.MAX_VALUE - used);
    }
}
