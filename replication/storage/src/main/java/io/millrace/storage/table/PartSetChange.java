package io.millrace.storage.table;

import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Changes of a table's part set that become durable and visible together, with what the caller adds to the batch (the applied
 * index). Owned by the one thread that applies the table's log.
 */
public final class PartSetChange {
    sealed interface Op {}

    record Add(PartFact fact, String origin) implements Op {}

    record Replace(List<PartId> sources, PartFact result, String origin) implements Op {}

    record Overwrite(List<PartId> sources, List<PartFact> results, String origin) implements Op {}

    record Reset(List<PartRecord> partSet, long logIndex, String replica) implements Op {}

    record Swap(long lastBlock) implements Op {}

    record Arrive(StoredPart part) implements Op {}

    record Remove(PartId part) implements Op {}

    record Lose(StoredPart part) implements Op {}

    record Advance(PartId part, long dataVersion) implements Op {}

    record SetMutations(MutationList mutations) implements Op {}

    private final TableStorage table;
    private final List<Op> ops = new ArrayList<>();
    private final StoreBatch batch = new StoreBatch();

    private Consumer<StoreBatch> writer;

    PartSetChange(TableStorage table, Consumer<StoreBatch> writer) {
        this.table = table;
        this.writer = writer;
    }

    /** Sets what makes the batch durable. It must keep the contract of {@code PartStore#commit}. */
    public PartSetChange writeWith(Consumer<StoreBatch> other) {
        writer = other;
        return this;
    }

    /**
     * The log names this part. It is visible at once when it was prepared here, and known otherwise. A part that is in the set
     * already stays as it is.
     *
     * @param fact with its block numbers
     */
    public PartSetChange add(PartFact fact, String origin) {
        if (fact.minBlock() == PartFact.OWN_LOG_INDEX) {
            throw new IllegalArgumentException(
                    "part=" + fact.partId() + " has no block number yet; use the entry at its log index");
        }
        ops.add(new Add(fact, origin));
        return this;
    }

    /**
     * The bytes of a known part came; takes over the caller's reference when committed. When the part was removed meanwhile,
     * the bytes go again.
     */
    public PartSetChange arrive(StoredPart part) {
        ops.add(new Arrive(part));
        return this;
    }

    /** The log replaces these parts of the set. Queries read the sources that are here until the result is local. */
    public PartSetChange replace(List<PartId> sources, PartFact result, String origin) {
        ops.add(new Replace(List.copyOf(sources), result, origin));
        return this;
    }

    /** As {@link #replace}, but the results have other rows than the sources. Queries see all of them or none. */
    public PartSetChange overwrite(List<PartId> sources, List<PartFact> results, String origin) {
        ops.add(new Overwrite(List.copyOf(sources), List.copyOf(results), origin));
        return this;
    }

    /** Queries go on reading the parts from before this change, until all parts up to this block are here. */
    public PartSetChange swapUpTo(long lastBlock) {
        ops.add(new Swap(lastBlock));
        return this;
    }

    /** Takes a later part set. Prepared parts that were logged up to {@code logIndex} may become stand-ins. {@code replica} is this node's. */
    public PartSetChange reset(List<PartRecord> partSet, long logIndex, String replica) {
        ops.add(new Reset(List.copyOf(partSet), logIndex, replica));
        return this;
    }

    /** The log drops this part; its stand-ins go too. Readers that have it may finish. A part that is not in the set is ignored. */
    public PartSetChange remove(PartId part) {
        ops.add(new Remove(part));
        return this;
    }

    /** A local part is damaged: it is known from now on. A damaged stand-in is removed. Other parts are ignored. */
    public PartSetChange lose(StoredPart part) {
        ops.add(new Lose(part));
        return this;
    }

    /** The log says that no mutation up to this data version changes the part. */
    public PartSetChange advance(PartId part, long dataVersion) {
        ops.add(new Advance(part, dataVersion));
        return this;
    }

    /** The table's mutations from now on. */
    public PartSetChange setMutations(MutationList mutations) {
        ops.add(new SetMutations(mutations));
        return this;
    }

    /** Something of the caller's that becomes durable with the change. */
    public PartSetChange put(MetaSpace space, String key, byte[] value) {
        batch.put(space, key, value);
        return this;
    }

    /** Likewise. */
    public PartSetChange delete(MetaSpace space, String key) {
        batch.delete(space, key);
        return this;
    }

    /**
     * One synced batch, then the new snapshot.
     *
     * @throws io.millrace.coordination.failure.RetriableException when the disk is full or fails: nothing has changed, the same
     *                                                             change may be committed again
     */
    public void commit() {
        table.commit(ops, batch, writer);
    }
}
