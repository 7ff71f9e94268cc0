package io.millrace.storage.table;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** The parts of a table that is not open. */
public final class ClosedParts {
    private ClosedParts() {}

    /** Writes these records, and deletes the table's other parts and its mutations, together with what the batch has. Readers may finish. */
    public static void keepOnly(PartStore store, UUID tableId, List<PartRecord> kept, StoreBatch batch) {
        Set<PartId> keptIds = kept.stream().map(PartRecord::partId).collect(Collectors.toSet());
        List<StoredPart> held = new ArrayList<>();
        try {
            for (PartRecord record : store.records(tableId)) {
                if (!keptIds.contains(record.partId())) {
                    batch.removePart(tableId, record.partId());
                    if (record.state().hasBytes()) {
                        store.retain(record.partId()).or(() -> store.openPart(record)).ifPresent(held::add);
                    } else {
                        store.imports().discard(record.partId()); // a table that is closed keeps its partial downloads
                    }
                }
            }
            kept.forEach(batch::putPart);
            DamagedParts.deleteHoles(store, tableId, batch);
            batch.delete(store.space(PendingSwap.SPACE), tableId.toString());
            store.commit(batch.delete(store.space(TableStorage.MUTATION_SPACE), tableId.toString()));
            held.forEach(StoredPart::doom);
        } finally {
            held.forEach(StoredPart::release);
        }
    }
}
