package io.millrace.storage.table;

import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Deletes tables that were detached, or kept for UNDROP. */
public final class ClosedTables {
    private ClosedTables() {}

    /** Removes the table's parts and mutations together with what the batch has. Readers may finish. */
    public static void delete(PartStore store, UUID tableId, StoreBatch batch) {
        List<StoredPart> held = new ArrayList<>();
        try {
            for (PartRecord record : store.records(tableId)) {
                batch.removePart(tableId, record.partId());
                if (record.state().hasBytes()) {
                    store.retain(record.partId()).or(() -> store.openPart(record)).ifPresent(held::add);
                }
            }
            batch.delete(store.space(PendingSwap.SPACE), tableId.toString());
            store.commit(batch.delete(store.space(TableStorage.MUTATION_SPACE), tableId.toString()));
            held.forEach(StoredPart::doom);
        } finally {
            held.forEach(StoredPart::release);
        }
    }
}
