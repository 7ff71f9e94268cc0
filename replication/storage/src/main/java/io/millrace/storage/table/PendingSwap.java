package io.millrace.storage.table;

import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A swap of all rows, or an overwrite that cannot wait, whose new parts have not all arrived.
 * Until they have, queries read the parts from before. Those are held in
 * memory only, so after a restart queries must wait. The thread that applies the log changes it; any thread asks.
 */
public final class PendingSwap {
    /** Stands for the last block of a swap whose end is not applied yet. */
    public static final long OPEN = Long.MAX_VALUE;
    /** A table that has had a swap has a structure znode of this name. It is not the id of a table partition. */
    public static final String STRUCTURE = "_swaps";
    static final String SPACE = "swaps";
    private static final long NONE = -1;

    private final PartIndex index;
    private final MetaSpace space;
    private final String key;
    // Guarded by this.
    private long lastBlock;
    private @Nullable PartSnapshot former;

    PendingSwap(PartStore store, UUID tableId, PartIndex index) {
        this.index = index;
        this.space = store.space(SPACE);
        this.key = tableId.toString();
        byte[] stored = space.get(key);
        this.lastBlock = stored == null ? NONE : ByteBuffer.wrap(stored).getLong();
    }

    void record(long upToBlock, StoreBatch batch) {
        batch.put(space, key, ByteBuffer.allocate(Long.BYTES).putLong(upToBlock).array());
    }

    /** Call it before the index changes. */
    synchronized void begin(long upToBlock) {
        if (lastBlock == NONE) {
            former = index.snapshot().orElse(null);
        }
        lastBlock = upToBlock;
    }

    /** Shows the new parts if they are all here. */
    void settle() {
        synchronized (this) {
            if (lastBlock == NONE || lastBlock == OPEN || !index.holds(0, lastBlock)) {
                return;
            }
            lastBlock = NONE;
            index.countChange();
        }
        releaseFormer();
        space.delete(key);
    }

    /** From now on, queries wait for the new parts. */
    public void releaseFormer() {
        PartSnapshot released;
        synchronized (this) {
            released = former;
            former = null;
        }
        if (released != null) {
            released.close();
        }
    }

    /** Whether queries would see all old rows or all new rows. */
    public synchronized boolean isReadable() {
        return lastBlock == NONE || former != null;
    }

    public synchronized boolean isPending() {
        return lastBlock != NONE;
    }

    /** Negative if none is pending. */
    synchronized long lastBlock() {
        return lastBlock;
    }

    public synchronized boolean isOpen() {
        return lastBlock == OPEN;
    }

    synchronized Optional<PartSnapshot> snapshot() {
        return former == null || lastBlock == NONE ? index.snapshot() : Optional.of(former.with(index.mutations()));
    }

    synchronized Optional<Long> wholeRowCount() {
        return former == null || lastBlock == NONE ? index.wholeRowCount() : former.wholeRowCount();
    }

    synchronized long rowCount() {
        return former == null || lastBlock == NONE ? index.rowCount() : former.rowCount();
    }
}
