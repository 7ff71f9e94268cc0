package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartStatistics;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Files of parts that are damaged, or look so. Safe for use by many threads, one at a time for each part. */
public final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private final PartStore store;
    private final Medium medium;

    Quarantine(PartStore store, Medium medium) {
        this.store = store;
        this.medium = medium;
    }

    /** Takes a part out of the database and keeps its file. */
    void putAside(PartId part) {
        store.runInside(() -> {
            store.reach(StoreFailpoints.ASIDE_BEFORE);
            store.unsynced().repair(part); // then the salvage takes it back
            if (medium.exists(PartDirectory.PARTS, part) || medium.relink(part)) {
                store.unsynced().sync(List.of(part));
                medium.move(part, PartDirectory.PARTS, PartDirectory.QUARANTINE); // step 1
            }
            store.unsynced().forget(List.of(part));
            store.reach(StoreFailpoints.ASIDE_MOVED);
            medium.deleteIngested(part); // step 2
            store.pending().remove(part);
            store.reach(StoreFailpoints.ASIDE_AFTER);
        });
    }

    /** Opens a recorded part. Empty when it is not what the record says, which quarantines it. With statistics it reads no byte of it. */
    Optional<StoredPart> openOrPutAside(PartRecord record) {
        PartFact fact = record.fact();
        PartId part = fact.partId();
        LocalBytes bytes = new LocalBytes(store, part);
        try {
            Optional<PartStatistics> statistics = store.statistics().find(part);
            if (statistics.isPresent()) {
                requireSize(fact);
                return Optional.of(store.remember(record.tableId(), fact, statistics.get(), bytes));
            }
            byte[] manifest = bytes.chunk(PartLayout.MANIFEST_COLUMN_ID, 0, 0);
            if (manifest == null) {
                return Optional.empty(); // the cleanup has quarantined whatever there was
            }
            requireSize(fact);
            return Optional.of(store.remember(fact,
                    ReceivedFile.checked(ManifestCodec.decode(manifest), record.tableId(), fact), bytes));
        } catch (CorruptionException e) {
            LOG.error("Part {} is damaged here; it is quarantined and fetched again: {}", part, e.getMessage());
            putAside(part);
            return Optional.empty();
        }
    }

    private void requireSize(PartFact fact) {
        long sizeBytes = medium.sizeBytes(PartDirectory.PARTS, fact.partId());
        if (sizeBytes != fact.sizeBytes()) {
            throw new CorruptionException("part=" + fact.partId() + ": expected sizeBytes=" + fact.sizeBytes()
                    + " actual sizeBytes=" + sizeBytes);
        }
    }

    /** Takes in a quarantined file if it passes the checks. Until it is in, the file keeps its name here: it may be the last copy. */
    Optional<PartManifest> salvage(UUID tableId, PartFact expected) {
        PartId part = expected.partId();
        if (!medium.exists(PartDirectory.QUARANTINE, part)) {
            return Optional.empty();
        }
        try {
            PartManifest manifest = new ReceivedFile(medium, PartDirectory.QUARANTINE).verifyWithContent(tableId,
                    expected);
            medium.addName(part, PartDirectory.QUARANTINE, PartDirectory.TMP);
            store.imports().link(List.of(part));
            discardQuietly(part);
            LOG.info("Part {} passed verification and is restored from quarantine", part);
            return Optional.of(manifest);
        } catch (CorruptionException | RetriableException e) {
            if (medium.exists(PartDirectory.TMP, part)) {
                medium.delete(PartDirectory.TMP, part);
            }
            if (!medium.exists(PartDirectory.QUARANTINE, part)) {
                LOG.debug("Part {} was dropped just now", part, e);
                return Optional.empty();
            }
            if (e instanceof CorruptionException) {
                LOG.info("Part {} stays in quarantine: {}", part, e.getMessage());
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Whether the damaged file of a part is kept. */
    public boolean has(PartId part) {
        return store.inside(() -> medium.exists(PartDirectory.QUARANTINE, part));
    }

    /** That file, where there is one in a file system. */
    public Optional<Path> file(PartId part) {
        return has(part) ? medium.path(PartDirectory.QUARANTINE, part) : Optional.empty();
    }

    /** Deletes the quarantined file of a part that nobody wants any more. */
    public void delete(PartId part) {
        store.runInside(() -> discard(part));
    }

    /** Deletes the quarantined file once a good copy is here. */
    void discardQuietly(PartId part) {
        try {
            discard(part);
        } catch (RetriableException e) {
            LOG.warn("The damaged file of part {} stays until the next start: {}", part, e.getMessage());
        }
    }

    void discard(PartId part) {
        if (medium.exists(PartDirectory.QUARANTINE, part)) {
            medium.delete(PartDirectory.QUARANTINE, part);
        }
    }
}
