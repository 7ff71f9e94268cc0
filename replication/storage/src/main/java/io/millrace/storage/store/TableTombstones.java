package io.millrace.storage.store;

import java.util.UUID;

/**
 * The tables that were dropped since the store was opened. An insert may prepare a part after the drop, and the node may end before it has
 * discarded that part. No log decides about it then, so the next start removes it. Any thread.
 */
public record TableTombstones(PartStore store) {
    private MetaSpace space() {
        return store.space("dropped-tables");
    }

    /** Does nothing in the first layout, which has no space for them. */
    public void add(UUID table, StoreBatch batch) {
        if (store.hasSecondLayout()) {
            batch.put(space(), table.toString(), new byte[1]);
        }
    }

    /** Call it before a table prepares parts, since it may have the UUID of a dropped one. */
    public void remove(UUID table) {
        if (space().get(table.toString()) != null) {
            space().delete(table.toString());
        }
    }

    /** Deletes the records of their prepared parts, and forgets the tables. */
    void clear() {
        StoreBatch batch = new StoreBatch();
        for (String table : space().scan("").keySet()) {
            batch.delete(space(), table);
            store.records(UUID.fromString(table))
                    .stream()
                    .filter(part -> part.state() == PartState.PREPARED)
                    .forEach(part -> batch.removePart(part.tableId(), part.partId()));
        }
        if (!batch.isEmpty()) {
            store.commit(batch);
        }
    }
}
