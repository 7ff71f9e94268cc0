package io.millrace.storage.replica;

import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.thread.Signal;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.table.ClosedParts;
import io.millrace.storage.table.PartSetChange;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.TableState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a replica has applied: part set and progress, durable and changed together. The replica's owner thread
 * {@code replica-<table>} changes it, anybody reads it.
 */
final class AppliedState {
    static final String SPACE = "replica";
    static final String PUBLISHED_SPACE = "published";

    private final TableStorage storage;
    private final MetaSpace space;
    private final MetaSpace published;
    private final Journal journal;
    private final Signal changed;
    /** The part set's change count that {@link #progress} belongs to. Written after it. */
    private volatile long changeCount;
    private volatile Progress progress;
    /** Whether the part set may be ahead of {@link #progress} just now. */
    private volatile boolean isAdvancing;

    /** Progress and part set that belong together. */
    record Moment(Progress progress, List<PartRecord> parts) {}

    /** @param changed raised after each change */
    AppliedState(PartStore store, TableStorage storage, Signal changed) {
        this.storage = storage;
        this.space = store.space(SPACE);
        this.published = store.space(PUBLISHED_SPACE);
        this.journal = new Journal(store);
        this.changed = changed;
        this.progress = storedProgress(store, storage.tableId());
        this.changeCount = storage.index().changeCount();
    }

    Progress progress() {
        return progress;
    }

    /** Every part of the set, local or known. */
    List<PartRecord> partSet() {
        return storage.partSet();
    }

    /** Starts a change, for {@link #commit}. */
    PartSetChange change() {
        return storage.change();
    }

    /** One synced batch; then the new snapshot is visible. */
    void commit(PartSetChange change, Progress next) {
        isAdvancing = !next.equals(progress);
        try {
            change.put(space, key(), next.encode()).commit();
            progress = next;
        } finally {
            isAdvancing = false;
        }
        changeCount = storage.index().changeCount();
        changed.raise();
    }

    /** A change that leaves the applied index as it is: parts come or go only on this replica. */
    void commit(PartSetChange change) {
        commit(change, progress);
    }

    /** Adds the journal record of the applied entries to a change. */
    void note(TailPiece piece, PartSetChange change) {
        journal.add(piece, change);
    }

    /** Adds to a change that ZooKeeper has had this applied index of the replica. */
    void notePublished(PartSetChange change, String replica, long appliedIndex) {
        byte[] name = replica.getBytes(StandardCharsets.UTF_8);
        change.put(published, key(),
                ByteBuffer.allocate(Long.BYTES + name.length).putLong(appliedIndex).put(name).array());
    }

    /** The index of the last {@link #notePublished}, if that was under this replica name. */
    long publishedIndex(String replica) {
        return publishedIndex(published.get(key()), replica);
    }

    /** As the store has it, whether the table is open or not. */
    static Replicas.Stored stored(PartStore store, UUID tableId, String replica) {
        Progress progress = storedProgress(store, tableId);
        return new Replicas.Stored(progress.appliedIndex(), progress.stateHash(),
                publishedIndex(store.space(PUBLISHED_SPACE).get(tableId.toString()), replica));
    }

    static Progress storedProgress(PartStore store, UUID tableId) {
        byte[] stored = store.space(SPACE).get(tableId.toString());
        return stored == null ? Progress.NOTHING : Progress.decode(stored);
    }

    private static long publishedIndex(byte @Nullable [] stored, String replica) {
        return stored != null
                && new String(stored, Long.BYTES, stored.length - Long.BYTES, StandardCharsets.UTF_8).equals(replica)
                        ? ByteBuffer.wrap(stored).getLong()
                        : TableLog.START;
    }

    /** Empty while entries are being applied. Whether a part is local may be of a later moment. */
    Optional<Moment> moment() {
        Progress before = progress;
        List<PartRecord> parts = storage.partSet();
        return isAdvancing || !before.equals(progress) ? Optional.empty() : Optional.of(new Moment(before, parts));
    }

    /** The state for a clone; empty while it changes. */
    Optional<TableState> snapshot() {
        long before = changeCount;
        Progress at = progress;

        List<PartRecord> parts = storage.partSet();
        MutationList mutations = storage.index().mutations();
        if (storage.swap().isOpen() || storage.index().changeCount() != before) {
            return Optional.empty();
        }
        return Optional
                .of(new TableState(at.appliedIndex(), at.stateHash(), parts.stream().map(PartRecord::encode).toList(),
                        mutations));
    }

    /** The table is dropped: its progress goes. */
    void delete() {
        published.delete(key());
        space.delete(key());
    }

    /** The same for a table that is not open, with its parts and other records. */
    static void deleteClosed(PartStore store, UUID tableId, StoreBatch batch) {
        List.of(SPACE, PUBLISHED_SPACE, FirstFill.SPACE, PartLosses.SPACE)
                .forEach(name -> batch.delete(store.space(name), tableId.toString()));
        batch.delete(store.space(FirstFill.SPACE), tableId + FirstFill.HIDDEN);
        ClosedParts.keepOnly(store, tableId, List.of(), batch);
    }

    private String key() {
        return storage.tableId().toString();
    }
}
