package io.millrace.storage.replica;

import io.millrace.coordination.log.PartFact;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.table.ClosedParts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/** What the store has of a replica that is not open. Owned by one thread. */
public record ClosedReplica(PartStore store, UUID tableId) {
    public long appliedIndex() {
        return AppliedState.storedProgress(store, tableId).appliedIndex();
    }

    public String stateHash() {
        return AppliedState.storedProgress(store, tableId).stateHash();
    }

    /**
     * Leaves only the local parts up to a block in the part set, in one synced batch. That is no state that the log has ever had: the log
     * must be truncated above the new applied index, unless no part is left. Later parts are prepared again, so the log decides about
     * them: it may name one that no other disk has.
     *
     * @param unreadableBelow queries wait until the replica has applied this index, and has its parts
     */
    public void setBack(long lastKeptBlock, long appliedIndex, long unreadableBelow) {
        List<PartRecord> kept = store.records(tableId)
                .stream()
                .filter(part -> part.state().hasBytes())
                .map(part -> part.state() == PartState.PREPARED ? part
                        : part.fact().maxBlock() > lastKeptBlock ? prepared(part)
                                : part.withState(PartState.LOCAL, part.changedAtMs()))
                .toList();
        List<PartFact> partSet = kept.stream()
                .filter(part -> part.state() == PartState.LOCAL)
                .map(PartRecord::fact)
                .toList();
        String key = tableId.toString();
        ClosedParts.keepOnly(store, tableId, kept,
                new StoreBatch().put(store.space(AppliedState.SPACE), key, Progress.of(appliedIndex, partSet).encode())
                        .delete(store.space(AppliedState.PUBLISHED_SPACE), key)
                        .put(store.space(FirstFill.SPACE), key,
                                ByteBuffer.allocate(Long.BYTES).putLong(unreadableBelow).array()));
    }

    /** Without its block numbers, which are of another history. */
    private static PartRecord prepared(PartRecord part) {
        PartFact fact = part.fact();
        return new PartRecord(part.tableId(),
                new PartFact(fact.partId(), fact.tablePartition(), fact.rowCount(), fact.sizeBytes(),
                        fact.contentChecksum(), fact.fileChecksum(), fact.level(), PartFact.OWN_LOG_INDEX,
                        PartFact.OWN_LOG_INDEX, fact.schemaVersion(), fact.sourceRanges()).placed(fact.cold()),
                PartState.PREPARED, part.token(), "", part.changedAtMs());
    }
}
