package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.storage.medium.DirectReader;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts whose files are not in the database yet. RocksDB rewrites its list of all files whenever it takes one in or deletes one, so no
 * commit does that: a new part is read from its own file, and the thread {@code ingest-parts} hands files over in batches. Most small
 * parts are merged away before. For any thread.
 */
public final class PendingParts {
    /** Longer than most small parts live. */
    public static final Duration SMALL_PART_WAIT = Duration.ofMinutes(5);

    /** A part of this size goes in with the next batch, so that its blocks are cached. */
    private static final long LARGE_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(PendingParts.class);
    /** Records cannot be written during some of the time that a batch takes. */
    private static final int BATCH = 200;
    /** The pause after a batch, in multiples of its time. */
    private static final int REST_FACTOR = 30;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration LONGEST_REST = Duration.ofSeconds(20);

    private record Queued(PartId part, long sinceMs) {}

    private final PartStore store;
    private final Map<PartId, DirectReader> readers = new ConcurrentHashMap<>();
    /** Both may name parts that are gone. Only {@link #ingestDue} takes from them. */
    private final Queue<Queued> large = new ConcurrentLinkedQueue<>();
    private final Queue<Queued> small = new ConcurrentLinkedQueue<>();

    PendingParts(PartStore store) {
        this.store = store;
    }

    /** Starts the thread, which first changes the store to its second layout. Close the result before the store. */
    public Loop start(Loops loops, Duration smallPartWait) {
        LoopSpec spec = LoopSpec.of("ingest-parts", "handing parts to RocksDB", OnFailure.RETRY, INTERVAL);
        return loops.create(spec.startingAtOnce(), running -> {
            store.useSecondLayout();
            long startMs = store.nowMs();
            ingestDue(smallPartWait);
            running.pauseFor(INTERVAL.plus(restAfter(store.nowMs() - startMs)));
        }).start();
    }

    /** The pause after a change of the database's files that took so long. */
    static Duration restAfter(long workMs) {
        return Duration.ofMillis(Math.clamp(workMs * REST_FACTOR, 0, LONGEST_REST.toMillis()));
    }

    /** The part has its name in {@link PartDirectory#PARTS}, and is not in the database. */
    void add(PartId part) {
        readers.put(part, store.medium().directReader(part));
    }

    /** The part is open now. If it is pending, its wait begins. */
    void queue(StoredPart part) {
        if (readers.containsKey(part.partId())) {
            (part.sizeBytes() >= LARGE_BYTES ? large : small).add(new Queued(part.partId(), store.nowMs()));
        }
    }

    /** Null unless the part is pending. */
    @Nullable
    DirectReader reader(PartId part) {
        return readers.get(part);
    }

    void remove(PartId part) {
        readers.remove(part);
    }

    public int count() {
        return readers.size();
    }

    /**
     * Hands one batch to the database. One thread at a time.
     *
     * @throws RetriableException when the disk is full or fails; the parts stay pending
     */
    public void ingestDue(Duration smallPartWait) {
        Map<PartId, StoredPart> batch = new LinkedHashMap<>();
        try {
            takeDue(large, Long.MAX_VALUE, batch);
            takeDue(small, store.nowMs() - smallPartWait.toMillis(), batch);
            if (!batch.isEmpty()) {
                ingest(List.copyOf(batch.values()));
            }
        } finally {
            batch.values().forEach(this::queue); // those that have not gone in
            batch.values().forEach(StoredPart::release);
        }
    }

    private void takeDue(Queue<Queued> queue, long latestMs, Map<PartId, StoredPart> batch) {
        while (batch.size() < BATCH && !queue.isEmpty() && queue.element().sinceMs() <= latestMs) {
            PartId part = queue.remove().part();
            if (readers.containsKey(part) && !batch.containsKey(part)) {
                store.retain(part).ifPresent(held -> batch.put(part, held));
            }
        }
    }

    private void ingest(List<StoredPart> batch) {
        List<PartId> parts = batch.stream().map(StoredPart::partId).toList();
        try {
            store.runInside(() -> {
                store.reach(StoreFailpoints.INGEST_BEFORE);
                store.unsynced().sync(parts); // step 1
                store.medium().ingestLinked(parts); // step 2
                parts.forEach(readers::remove);
                store.reach(StoreFailpoints.INGEST_AFTER);
            });
        } catch (CorruptionException | IllegalStateException e) {
            // One damaged file fails the whole batch. Once it is reported, the next batch leaves it out.
            // Every file is checked, not just those up to the first damaged one, so that all damage is reported now.
            if (batch.stream().filter(PendingParts::isDamaged).toList().isEmpty()) {
                throw e;
            }
        }
    }

    private static boolean isDamaged(StoredPart part) {
        try {
            part.verifyFile();
            return false;
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged, which has been told to its table", part.partId(), e);
            return true;
        }
    }
}
