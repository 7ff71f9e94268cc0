package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that one cut needs of a node: those that are here, and those that may still arrive. For any thread. */
final class CapturedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CapturedFiles.class);

    private final PartStore store;
    // Guarded by this, which is not held while a file is deleted.
    private final Map<PartId, StoredPart> held = new HashMap<>();
    private final Set<PartId> awaited = new HashSet<>();
    private boolean isClosed;

    CapturedFiles(PartStore store) {
        this.store = store;
    }

    /** Holds the files. Nothing may change the part set meanwhile. */
    Capture capture(TableReplica replica, String stateHash) {
        PartIndex index = replica.storage().index();
        List<Capture.Part> parts = new ArrayList<>();
        for (PartRecord part : replica.storage().partSet()) {
            boolean isHeld = hold(part.partId());
            List<PartFact> cover = isHeld ? List.of()
                    : index.wholeCover(part.partId()).stream().map(PartRecord::fact).toList();
            parts.add(new Capture.Part(part.fact(), isHeld,
                    cover.stream().allMatch(each -> hold(each.partId())) ? cover : List.of()));
        }
        return new Capture(replica.tableId(), replica.path(), stateHash, index.mutations(), parts);
    }

    /** Returns whether the file is here. */
    synchronized boolean hold(PartId part) {
        if (isClosed) {
            return false;
        }
        if (!held.containsKey(part)) {
            store.retain(part).ifPresentOrElse(found -> held.put(part, found.forBackup()), () -> awaited.add(part));
        }
        return held.containsKey(part);
    }

    /** Release it. */
    synchronized Optional<StoredPart> retain(PartId part) {
        StoredPart found = held.get(part);
        if (found != null && !found.isDamaged() && found.tryRetain()) {
            return Optional.of(found);
        }
        return found != null || awaited.contains(part) ? store.retain(part) : Optional.empty();
    }

    /**
     * Holds what has arrived. Releases damaged files, which cannot be fetched again while they are held.
     *
     * @param reopened tables that were opened again, and count the references to their files anew
     */
    void renew(Set<UUID> reopened) {
        List<StoredPart> outdated = new ArrayList<>();
        synchronized (this) {
            for (StoredPart part : List.copyOf(held.values())) {
                Optional<StoredPart> next = reopened.contains(part.tableId()) ? store.retain(part.partId())
                        : Optional.empty();
                if (next.isPresent()) {
                    held.put(part.partId(), next.get().forBackup());
                    outdated.add(part);
                } else if (part.isDamaged()) {
                    held.remove(part.partId());
                    awaited.add(part.partId());
                    outdated.add(part);
                }
            }
            List.copyOf(awaited).stream().filter(this::hold).forEach(awaited::remove);
        }
        outdated.forEach(CapturedFiles::release);
    }

    void close() {
        List<StoredPart> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(held.values());
            held.clear();
            awaited.clear();
        }
        all.forEach(CapturedFiles::release);
    }

    private static void release(StoredPart part) {
        try {
            part.releaseFromBackup();
        } catch (RetriableException e) {
            LOG.info("The file of part {} stays until the next start: {}", part.partId(), e.getMessage());
        }
    }
}
