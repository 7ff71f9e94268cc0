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

/** What this node has derived from its key tables. An index outlasts its consumer, so that an ALTER or a rebalance need not load it. Any thread. */
public final class StreamIndexes implements AutoCloseable {
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(10);

    private final IndexMemory memory;
    private final Ticker ticker;
    private final ThreadPool pool = new ThreadPool("key-search", Runtime.getRuntime().availableProcessors());
    /** An index that is in use is not here. Guarded by this. */
    private final Map<Id, Idle> idle = new HashMap<>();
    private final Map<StoredPart, Map<Long, List<StreamSpan>>> spans = Collections.synchronizedMap(new WeakHashMap<>());
    /** Guarded by this. */
    private boolean isClosed;

    record Id(UUID table, long stream, long windowMs) {}

    private record Idle(StreamIndex index, Deadline keptUntil) {}

    /** @param limitBytes for all indexes together, outside the heap */
    public StreamIndexes(long limitBytes, Meters meters, Ticker ticker) {
        this.memory = new IndexMemory(limitBytes);
        meters.gauge("millrace_kafka_key_index_bytes",
                "Memory outside the heap for finding the keys of kafka_deduplicate_by; see kafka_key_index_size.",
                memory::usedBytes);
        this.ticker = ticker;
    }

    /** For the streams of one block. Not the pool of ingestion, which a node with two cores does not have. */
    ThreadPool pool() {
        return pool;
    }

    /** Lends an index, which is a new one if another thread has it. */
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

    /** Returns the index that is left over. */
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
