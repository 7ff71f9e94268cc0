package io.millrace.database.table.deduplication;

import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.store.StoredPart;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * This node's cache of the in-memory indexes of deduplication keys, one for each topic partition of a Kafka table. It also remembers where
 * each topic partition's rows lie in the parts that store those keys. An index outlasts the consumer that used it, so that it need not be
 * loaded again after an ALTER or a rebalance of the consumer group. Thread-safe.
 */
public final class StreamIndexes implements AutoCloseable {
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(10);

    private final IndexMemory memory;
    private final Ticker ticker;
    private final ThreadPool pool = new ThreadPool("key-search", Runtime.getRuntime().availableProcessors());
    /** The indexes that no thread is using. An index is removed from the map while it is in use. Guarded by this object's monitor. */
    private final Map<Id, Idle> idle = new HashMap<>();
    private final Map<StoredPart, Map<Long, List<StreamSpan>>> spans = Collections.synchronizedMap(new WeakHashMap<>());
    /** Once set, an index that is handed back is freed instead of kept. Guarded by this object's monitor. */
    private boolean isClosed;

    record Id(UUID table, long stream, long windowMs) {}

    private record Idle(StreamIndex index, Deadline keptUntil) {}

    /**
     * Creates an empty cache.
     *
     * @param limitBytes the off-heap memory that all indexes may take together
     */
    public StreamIndexes(long limitBytes, Meters meters, Ticker ticker) {
        this.memory = new IndexMemory(limitBytes);
        meters.gauge("millrace_kafka_key_index_bytes",
                "Memory outside the heap for finding the keys of kafka_deduplicate_by; see kafka_key_index_size.",
                memory::usedBytes);
        this.ticker = ticker;
    }

    /**
     * Returns the threads that search the topic partitions of one block for duplicates in parallel. Ingestion's own pool is not used,
     * because a node with two cores has none.
     */
    ThreadPool pool() {
        return pool;
    }

    /**
     * Runs {@code work} with exclusive use of an index. If the index is not cached, or another thread is using it, the work gets a new one.
     */
    void use(Id id, Consumer<StreamIndex> work) {
        StreamIndex index = take(id).orElseGet(() -> new StreamIndex(id.stream(), id.windowMs(), memory));
        try {
            work.accept(index);
        } finally {
            putBack(id, index).ifPresent(StreamIndex::close);
        }
    }

    private synchronized Optional<StreamIndex> take(Id id) {
        return Optional.ofNullable(idle.remove(id)).map(Idle::index);
    }

    /**
     * Puts an index back into the cache after use. Returns an index that the caller must close: one that was cached under the same id
     * meanwhile, or the given one if the cache is closed.
     */
    private synchronized Optional<StreamIndex> putBack(Id id, StreamIndex index) {
        return isClosed ? Optional.of(index)
                : Optional.ofNullable(idle.put(id, new Idle(index, Deadline.after(ticker, LONGEST_IDLE))))
                        .map(Idle::index);
    }

    List<StreamSpan> spansOf(StoredPart part, long stream) {
        Map<Long, List<StreamSpan>> known = spans.get(part);
        if (known == null) {
            known = StreamSpan.allIn(part);
            spans.put(part, known);
        }
        return known.getOrDefault(stream, List.of());
    }

    /** Frees the indexes that no block has needed for a while. */
    public void freeIdle() {
        takeExpired().forEach(StreamIndex::close);
    }

    private synchronized List<StreamIndex> takeExpired() {
        Predicate<Idle> isExpired = each -> isClosed || each.keptUntil().isPassed();
        List<Idle> expired = idle.values().stream().filter(isExpired).toList();
        idle.values().removeAll(expired);
        return expired.stream().map(Idle::index).toList();
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        freeIdle();
        pool.close();
    }
}
