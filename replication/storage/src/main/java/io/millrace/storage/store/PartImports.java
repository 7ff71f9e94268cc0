package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.part.PartManifest;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Takes in received parts. Many can share step 2 and its syncs. For any thread, one at a time for each part. */
public final class PartImports {
    /** A good file in {@code tmp}. */
    public record Verified(PartFact fact, PartManifest manifest) {}

    private final PartStore store;
    private final Quarantine quarantine;

    PartImports(PartStore store, Quarantine quarantine) {
        this.store = store;
        this.quarantine = quarantine;
    }

    /**
     * Step 1. A failure deletes the received file.
     *
     * @throws CorruptionException when it is not the part that the fact describes
     * @throws RetriableException  when the part is here already, or the disk fails
     */
    public Verified verify(UUID tableId, PartFact expected) {
        return deletingOnFailure(List.of(expected.partId()), () -> {
            if (store.isHeld(expected.partId())) {
                throw new RetriableException(
                        "part=" + expected.partId() + " is here already, or has readers since it was removed; "
                                + "look again before fetching it");
            }
            store.reach(StoreFailpoints.IMPORT_BEFORE);
            PartManifest manifest = new ReceivedFile(store.medium(), PartDirectory.TMP).verify(tableId, expected);
            store.reach(StoreFailpoints.IMPORT_VERIFIED);
            return new Verified(expected, manifest);
        });
    }

    /** Step 2, for all or none. The caller gets one reference to each part, in the same order. */
    public List<StoredPart> takeIn(List<Verified> files) {
        List<PartId> parts = files.stream().map(file -> file.fact().partId()).toList();
        return deletingOnFailure(parts, () -> {
            link(parts);
            parts.forEach(quarantine::discardQuietly);
            store.reach(StoreFailpoints.IMPORT_AFTER);
            return files.stream().map(file -> store.remember(file.fact(), file.manifest())).toList();
        });
    }

    /** Removes what was received of a part that is not wanted any more. */
    public void discard(PartId part) {
        store.runInside(() -> store.medium().delete(PartDirectory.TMP, part));
    }

    /** Links the files into {@code parts}, all or none. They are pending then, or in the first layout in the database. // steps 2 and 3 */
    void link(List<PartId> parts) {
        store.enter();
        try {
            store.medium().link(parts);
            store.reach(PrepareFailpoints.LINK_AFTER);
            if (store.hasSecondLayout()) {
                parts.forEach(part -> store.medium().delete(PartDirectory.TMP, part));
                parts.forEach(store.pending()::add);
            } else {
                store.medium().ingest(parts);
            }
            store.reach(PrepareFailpoints.INGEST_AFTER);
        } catch (RuntimeException e) {
            throw unlinked(e, parts);
        } finally {
            store.exit();
        }
    }

    /** As {@link #link} with no sync: the batch gets copies of the files. */
    void takeInUnsynced(List<PartId> parts, StoreBatch batch) {
        store.runInside(() -> {
            try {
                parts.forEach(part -> store.unsynced().takeIn(part, batch));
            } catch (RuntimeException e) {
                throw unlinked(e, parts);
            }
        });
    }

    private RuntimeException unlinked(RuntimeException failure, List<PartId> parts) {
        store.unsynced().forget(parts);
        for (PartId part : parts) {
            store.pending().remove(part);
            try {
                store.medium().delete(PartDirectory.PARTS, part);
            } catch (RetriableException e) {
                failure.addSuppressed(e); // it has no record, so the next start removes it
            }
        }
        return failure;
    }

    private <T> T deletingOnFailure(List<PartId> parts, Supplier<T> step) {
        return store.inside(() -> {
            try {
                return step.get();
            } catch (RuntimeException e) {
                try {
                    parts.forEach(part -> store.medium().delete(PartDirectory.TMP, part));
                } catch (RetriableException suppressed) {
                    e.addSuppressed(suppressed);
                }
                throw e;
            }
        });
    }
}
