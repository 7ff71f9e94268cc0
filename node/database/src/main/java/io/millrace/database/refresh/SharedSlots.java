package io.millrace.database.refresh;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.RefreshShare;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * The slots that were refreshed for the whole cluster, of a view that only the first shard refreshes. Each shard has a state of its own, in
 * which the other shards pass over their slots without rows. So a shard that becomes the first must go on from this record, or it would
 * append one slot twice or not at all. Any thread.
 */
record SharedSlots(RefreshServices shared, TableEntry view, Catalog catalog) {
    /** @param shard the only one that may append now */
    record Done(String shard, long doneUpToMs) {
        static final JsonCodec<Done> CODEC = JsonCodec.of("refresh-shared", 1, Done.class);
    }

    /**
     * If this shard has become the first, makes it the owner of the record and gives its state the slots of the record. Returns whether that
     * was necessary; the state must then be read again.
     */
    boolean takeOver(RefreshView own) {
        if (!RefreshShare.appendsForAllShards(view, catalog)) {
            return false;
        }
        Optional<Versioned<Done>> others = stored().readVersioned().filter(found -> !isOwn(found.value()));
        if (others.isEmpty()
                || RefreshShare.of(view, catalog, shared.storage().topologies().current()) != RefreshShare.ROWS) {
            return false;
        }
        long doneUpToMs = others.get().value().doneUpToMs();
        RefreshState state = own.state();
        own.znode()
                .replace(own.stored(),
                        state.with(new RefreshState.Slots(doneUpToMs, state.slots().used(), 0, 0), state.success()),
                        () -> List.of(write(others, doneUpToMs)));
        return true;
    }

    /**
     * Returns the operations that record a refresh in its transaction.
     *
     * @throws UserException ABORTED (236) if another shard has taken over
     */
    List<ZnodeOp> record(long doneUpToMs) {
        if (!RefreshShare.appendsForAllShards(view, catalog)) {
            return List.of();
        }
        Optional<Versioned<Done>> before = stored().readVersioned();
        if (before.filter(found -> !isOwn(found.value())).isPresent()) {
            throw new UserException(ErrorCode.ABORTED,
                    "Shard " + before.get().value().shard() + " refreshes " + view.name() + " for all shards now");
        }
        // A node of release 0.4 would refresh without raising the record.
        return before.isEmpty() && !new ClusterLevel(shared.node().znodes()).behind().isEmpty() ? List.of()
                : List.of(write(before, doneUpToMs));
    }

    private boolean isOwn(Done done) {
        return done.shard().equals(shared.storage().macros().shard());
    }

    private ZnodeOp write(Optional<Versioned<Done>> before, long doneUpToMs) {
        return ZnodeOp.put(RefreshZnode.sharedPathOf(view),
                Done.CODEC.text(new Done(shared.storage().macros().shard(), doneUpToMs)),
                before.map(Versioned::version));
    }

    private StoredValue<Done> stored() {
        return new StoredValue<>(shared.node().fence(), RefreshZnode.sharedPathOf(view), Done.CODEC);
    }
}
