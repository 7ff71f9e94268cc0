package io.millrace.storage.table;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of one table that were here, were found damaged or lost, and are not here again, and the durable records of the holes that
 * they left. Changed by the thread that applies the table's log, read by any.
 */
public final class DamagedParts {
    private static final String HOLE_SPACE = "holes";

    private final PartStore store;
    private final UUID tableId;
    private final PartIndex index;
    private final Set<PartId> parts = ConcurrentHashMap.newKeySet();
    private final AtomicLong foundCount = new AtomicLong();

    DamagedParts(PartStore store, UUID tableId, PartIndex index) {
        this.store = store;
        this.tableId = tableId;
        this.index = index;
    }

    /** Call it when the index has the stored parts. */
    void load() {
        store.space(HOLE_SPACE).forEach(tableId + "/", (_, stored) -> index.addHole(PartRecord.decode(stored)));
        for (PartFact part : index.missing()) {
            // Format levels below 8 have no records of holes. A good part is put aside too, if it waits for the rest of an overwrite.
            if (store.quarantine().has(part.partId()) && !index.isOfOverwrite(part)) {
                index.find(part.partId()).ifPresent(index::addHole);
            }
        }
        index.holes().stream().map(PartRecord::partId).filter(part -> index.find(part).isPresent()).forEach(parts::add);
        forgetFilledHoles();
    }

    /** The batch must also take the part's bytes away. */
    void recordHole(PartRecord part, StoreBatch batch) {
        batch.put(store.space(HOLE_SPACE), tableId + "/" + part.partId(), part.encode());
    }

    void forgetFilledHoles() {
        for (PartRecord hole : index.filledHoles()) {
            store.space(HOLE_SPACE).delete(tableId + "/" + hole.partId());
            index.removeHole(hole.partId());
            parts.remove(hole.partId());
        }
    }

    static void deleteHoles(PartStore store, UUID tableId, StoreBatch batch) {
        MetaSpace space = store.space(HOLE_SPACE);
        space.forEach(tableId + "/", (key, _) -> batch.delete(space, key));
    }

    void found(PartId part) {
        parts.add(part);
        foundCount.incrementAndGet();
    }

    void changed(PartCover.Difference difference) {
        PartRecord after = difference.after();
        if (after == null || after.state().hasBytes()) {
            parts.remove(difference.part());
        } else if (difference.before() != null && difference.before().state().hasBytes()) {
            found(difference.part());
        }
    }

    public boolean contains(PartId part) {
        return parts.contains(part);
    }

    public int count() {
        return parts.size();
    }

    /** How many were found since the table was opened, whatever became of them. */
    public long foundCount() {
        return foundCount.get();
    }

    /** The damaged file, kept until a good copy is here; empty where there is none, as when it was deleted. */
    public Optional<Path> file(PartId part) {
        return parts.contains(part) ? store.quarantine().file(part) : Optional.empty();
    }
}
