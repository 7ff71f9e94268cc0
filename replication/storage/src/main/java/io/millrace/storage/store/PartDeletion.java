package io.millrace.storage.store;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.storage.medium.PartDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the bytes of parts that have no record and no reader. Each deletion in the database is a synced write and costs time for
 * every file there. So a node deletes in batches on the thread {@code delete-parts}, where no insert or query waits for it. Without
 * that thread, whoever releases the last reference deletes. For any thread.
 */
public final class PartDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(PartDeletion.class);
    private static final int BATCH = 1000;
    private static final Duration IDLE = Duration.ofHours(1);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    private final PartStore store;
    /** No more than the store has parts. */
    private final Queue<StoredPart> waiting = new ConcurrentLinkedQueue<>();
    /** What the last deletion in the database took. The thread rests in proportion, so that its batches grow with that cost. */
    private final AtomicLong databaseMs = new AtomicLong();
    /** Null while no thread runs. */
    private volatile @Nullable Loop loop;

    PartDeletion(PartStore store) {
        this.store = store;
    }

    public void start(Loops loops) {
        loop = loops.create(LoopSpec.of("delete-parts", "deleting parts", OnFailure.STOP_NODE, IDLE).startingAtOnce(),
                running -> {
                    running.pauseFor(deleteWaiting() ? IDLE : RETRY_PAUSE);
                    running.sleep(PendingParts.restAfter(databaseMs.getAndSet(0)));
                }).start();
    }

    /** Ends the thread, and deletes what has come since its last batch. What it leaves, the next start of the node deletes. */
    public void stop(Duration timeout) {
        Loop running = loop;
        loop = null;
        if (running != null && running.stop(timeout) && running.status().failureCount() == 0) {
            deleteWaiting();
        }
    }

    /** Hands the part to the thread. Returns false if there is none. */
    boolean defer(StoredPart part) {
        Loop running = loop;
        if (running != null) {
            waiting.add(part);
            running.wake();
        }
        return running != null;
    }

    private boolean deleteWaiting() {
        while (!waiting.isEmpty()) {
            List<StoredPart> batch = waiting.stream().limit(BATCH).toList();
            try {
                deleteBytes(batch);
            } catch (RetriableException e) {
                LOG.warn("The files of {} removed parts stay for now: {}", batch.size(), e.getMessage());
                return false;
            }
            batch.forEach(_ -> store.forget(waiting.remove()));
        }
        return true;
    }

    /** For a cold part, this node deletes only the tail. */
    void deleteBytes(List<StoredPart> parts) {
        parts.stream().filter(part -> part.fact().isCold()).forEach(store.coldParts()::delete);
        List<PartId> files = parts.stream().filter(part -> !part.fact().isCold()).map(StoredPart::partId).toList();
        if (!files.isEmpty()) {
            delete(files);
        }
        store.statistics().delete(parts.stream().map(StoredPart::partId).toList());
    }

    /** The only place where a part's bytes are deleted. */
    void delete(List<PartId> parts) {
        store.runInside(() -> {
            store.reach(StoreFailpoints.DELETE_BEFORE);
            List<PartId> ingested = parts.stream().filter(part -> store.pending().reader(part) == null).toList();
            if (!ingested.isEmpty()) {
                long startMs = store.nowMs();
                store.medium().deleteIngested(ingested); // step 1
                databaseMs.set(store.nowMs() - startMs);
            }
            store.reach(StoreFailpoints.DELETE_INGESTED_AFTER);
            parts.forEach(part -> store.medium().delete(PartDirectory.PARTS, part)); // step 2
            parts.forEach(store.pending()::remove);
            store.unsynced().forget(parts);
            store.reach(StoreFailpoints.DELETE_AFTER);
            LOG.debug("parts {}: bytes deleted", parts);
        });
    }

    /** Removes all that the disk keeps of deleted parts: quarantined files, and the copies and statistics in old files of records. */
    public void purge() {
        clearQuarantine();
        store.unsynced().deleteLeftovers();
        store.runInside(store.medium()::compactRecords);
        store.runInside(store.medium()::syncDeletions); // or a power failure could bring the files back
    }

    /** Deletes the quarantined files of parts that have left their tables. */
    public void clearQuarantine() {
        Set<PartId> files = new TreeSet<>(store.inside(() -> store.medium().list(PartDirectory.QUARANTINE)));
        if (!files.isEmpty()) {
            store.records().forEach(record -> files.remove(record.partId()));
            files.forEach(store.quarantine()::delete);
        }
    }
}
