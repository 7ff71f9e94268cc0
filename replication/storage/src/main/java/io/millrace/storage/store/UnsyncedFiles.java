package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The small parts whose files are not synced. A copy of each file is a value in the batch of the part's record, so one sync makes both
 * durable, and concurrent blocks share it. Most of these parts are merged away, and their files are never synced. For any thread.
 */
final class UnsyncedFiles {
    /** For all parts of one block together. */
    private static final long MOST_BLOCK_BYTES = 128 << 10;
    /** A start writes every file again. These two bound that work. */
    private static final int MOST_FILES = 20_000;
    private static final long MOST_BYTES = 64 << 20;
    private static final Duration CLOSE_TIME = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(UnsyncedFiles.class);

    private final PartStore store;
    private final MetaSpace copies;
    private final Map<PartId, Integer> sizes = new ConcurrentHashMap<>();
    /** After a failed sync the system may drop a file's pages, and report the next sync as a success. */
    private final Set<PartId> failedSyncs = ConcurrentHashMap.newKeySet();
    private final AtomicLong heldBytes = new AtomicLong();

    UnsyncedFiles(PartStore store) {
        this.store = store;
        this.copies = store.space("unsynced");
    }

    /** Whether the files of one block, of this size in all, may stay unsynced. */
    boolean admits(long sizeBytes) {
        return store.hasSecondLayout() && sizeBytes <= MOST_BLOCK_BYTES && sizes.size() < MOST_FILES
                && heldBytes.get() < MOST_BYTES;
    }

    /** Gives a written file its name in the store, and adds its copy to the batch. The part is pending then. // steps 2 and 3 */
    void takeIn(PartId part, StoreBatch batch) {
        Medium medium = store.medium();
        byte[] bytes = read(PartDirectory.TMP, part);
        batch.put(copies, part.toString(), bytes);
        medium.addName(part, PartDirectory.TMP, PartDirectory.PARTS);
        store.pending().add(part);
        add(part, bytes.length);
        store.reach(PrepareFailpoints.LINK_AFTER);
        medium.delete(PartDirectory.TMP, part);
        store.reach(PrepareFailpoints.INGEST_AFTER);
    }

    private void add(PartId part, int sizeBytes) {
        sizes.put(part, sizeBytes);
        heldBytes.addAndGet(sizeBytes);
    }

    private byte[] read(PartDirectory directory, PartId part) {
        try (PartFile file = store.medium().open(directory, part)) {
            byte[] bytes = new byte[(int) Math.min(file.sizeBytes(), MOST_BLOCK_BYTES + 1)];
            for (int at = 0, count = 0; at < bytes.length && count >= 0; at += count) {
                count = file.read(at, bytes, at, bytes.length - at);
            }
            return bytes;
        }
    }

    /**
     * Makes the files of these parts and their names durable, where they are not. Call it before a file gets a name that outlives its part.
     *
     * @throws CorruptionException when a file is gone
     */
    void sync(List<PartId> parts) {
        List<PartId> unsynced = parts.stream().filter(sizes::containsKey).toList();
        if (unsynced.isEmpty()) {
            return;
        }
        try {
            for (PartId part : unsynced) {
                if (failedSyncs.contains(part)) {
                    copyOf(part).ifPresent(bytes -> rewrite(part, bytes));
                }
                store.medium().sync(PartDirectory.PARTS, part);
            }
            store.medium().syncNames();
        } catch (RetriableException e) {
            failedSyncs.addAll(unsynced);
            throw e;
        }
        forget(unsynced);
    }

    private Optional<byte[]> copyOf(PartId part) {
        return sizes.containsKey(part) ? Optional.ofNullable(copies.get(part.toString())) : Optional.empty();
    }

    /** Writes the part's file again if it has a copy, and differs from it. */
    void repair(PartId part) {
        copyOf(part).ifPresent(bytes -> repair(part, bytes));
    }

    private void repair(PartId part, byte[] bytes) {
        if (!store.medium().exists(PartDirectory.PARTS, part)
                || !Arrays.equals(bytes, read(PartDirectory.PARTS, part))) {
            rewrite(part, bytes);
        }
    }

    /** Deletes the copies of these parts. One that a power failure brings back is deleted by the next start. */
    void forget(List<PartId> parts) {
        StoreBatch batch = new StoreBatch();
        for (PartId part : parts) {
            failedSyncs.remove(part);
            Integer sizeBytes = sizes.remove(part);
            if (sizeBytes != null) {
                heldBytes.addAndGet(-sizeBytes);
                batch.delete(copies, part.toString());
            }
        }
        delete(batch);
    }

    private void delete(StoreBatch batch) {
        try {
            if (!batch.isEmpty()) {
                store.commitUnsynced(batch);
            }
        } catch (RetriableException e) {
            LOG.debug("Copies of small parts stay until the next start", e);
        }
    }

    /**
     * Writes each file again. Meant for startup: after a failed sync, a file may look whole and be only in the system's cache.
     *
     * @param isWanted whether a part is recorded, and is not in the database
     */
    void restore(Predicate<PartId> isWanted) {
        StoreBatch unwanted = new StoreBatch();
        copies.forEach("", (name, bytes) -> {
            PartId part = PartId.parse(name);
            if (!isWanted.test(part)) {
                unwanted.delete(copies, name);
                return;
            }
            add(part, bytes.length);
            try {
                rewrite(part, bytes);
            } catch (RetriableException e) { // a node must start on a full disk
                LOG.debug("Part {}: its file is written again before its first sync", part, e);
                failedSyncs.add(part);
                repair(part, bytes);
            }
        });
        delete(unwanted);
    }

    /** Deletes the copies that {@link #forget} has failed to delete. */
    void deleteLeftovers() {
        StoreBatch unwanted = new StoreBatch();
        copies.forEach("", (name, _) -> {
            if (!sizes.containsKey(PartId.parse(name))) {
                unwanted.delete(copies, name);
            }
        });
        if (!unwanted.isEmpty()) {
            store.commit(unwanted);
        }
    }

    private void rewrite(PartId part, byte[] bytes) {
        Medium medium = store.medium();
        medium.delete(PartDirectory.TMP, part); // what a failed try has left would be appended to
        try {
            try (IncomingFile file = medium.receive(part)) {
                file.append(bytes, 0, bytes.length);
            }
            medium.addName(part, PartDirectory.TMP, PartDirectory.PARTS);
        } finally {
            medium.delete(PartDirectory.TMP, part);
        }
        LOG.debug("Part {}: its file was never synced, and is written again from its copy", part);
    }

    /** Syncs as many files as a moment allows, so that the next start has less to write. */
    void syncBeforeClose() {
        long endMs = store.nowMs() + CLOSE_TIME.toMillis();
        try {
            List.copyOf(sizes.keySet())
                    .stream()
                    .gather(Gatherers.windowFixed(100))
                    .takeWhile(_ -> store.nowMs() < endMs)
                    .forEach(some -> store.runInside(() -> sync(some)));
        } catch (RetriableException | CorruptionException e) {
            LOG.debug("The next start writes the files of small parts again from their copies", e);
        }
    }
}
