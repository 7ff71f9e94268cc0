package io.millrace.storage.replica;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fetches that no thread holds, in one queue for each table. Tables share the threads, so that the backlog of one does not hold up the
 * others. Guarded by the monitor of the {@link FetchQueue}.
 */
final class WaitingFetches {
    /** No queue is empty. The table that was served last is last. */
    private final SequencedMap<TableReplica, NavigableSet<Fetch>> lines = new LinkedHashMap<>();

    void add(Fetch fetch) {
        lines.computeIfAbsent(fetch.table(), _ -> new TreeSet<>(Fetch.BY_NEXT_TRY)).add(fetch);
    }

    /** Returns whether it was waiting. Its table goes behind the others. */
    boolean remove(Fetch fetch) {
        NavigableSet<Fetch> line = lines.get(fetch.table());
        if (line == null || !line.remove(fetch)) {
            return false;
        }
        if (line.isEmpty()) {
            lines.remove(fetch.table());
        } else {
            lines.putLast(fetch.table(), line);
        }
        return true;
    }

    Stream<Fetch> of(TableReplica table) {
        return Stream.ofNullable(lines.get(table)).flatMap(Collection::stream);
    }

    /**
     * The oldest due fetch of the table that has the fewest threads; of several such tables, the one that has waited longest. A table whose
     * oldest fetch is not wanted is passed over.
     */
    Optional<Fetch> next(long nowNs, Map<TableReplica, Long> threadCounts, Predicate<Fetch> isWanted) {
        Fetch best = null;
        long fewest = Long.MAX_VALUE;
        for (NavigableSet<Fetch> line : lines.values()) {
            long threads = threadCounts.getOrDefault(line.first().table(), 0L);
            if (threads < fewest && line.first().isDue(nowNs) && isWanted.test(line.first())) {
                best = line.first();
                fewest = threads;
            }
        }
        return Optional.ofNullable(best);
    }

    /** {@code Long.MAX_VALUE} when nothing waits. */
    long nextDueInNs(long nowNs) {
        return lines.values().stream().mapToLong(line -> line.first().dueInNs(nowNs)).min().orElse(Long.MAX_VALUE);
    }
}
