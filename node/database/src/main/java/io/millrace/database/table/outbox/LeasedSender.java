package io.millrace.database.table.outbox;

import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.replica.ReplicaContext;
import java.util.Optional;

/** Sends what is due while this node has the outbox's lease. Owned by the outbox's thread; any thread may ask {@link #isSender}. */
final class LeasedSender implements AutoCloseable {
    private final OutboxTable table;
    private final OutboxDestination destination;
    private final OutboxSender sender;
    private final Hold lease;
    private final Optional<Watch> flushRequests;
    private final Topologies topologies;

    /** @param onFlushRequest must not block */
    LeasedSender(OutboxTable table, OutboxDestination destination, StorageServices storage, Runnable onFlushRequest) {
        ReplicaContext node = storage.context();
        String id = table.readSenderId();
        this.table = table;
        this.topologies = storage.topologies();
        this.destination = destination;
        this.sender = destination.newSender(table, id);
        this.lease = new Leases(node.znodes(), node.ephemerals()).contend(id, storage.nodeName());
        this.flushRequests = destination.rules().gathers() ? Optional.of(table.requestFlush().watch(onFlushRequest))
                : Optional.empty();
    }

    boolean isFor(OutboxDestination current) {
        return destination.equals(current);
    }

    boolean isSender() {
        return lease.state() == HoldState.HELD;
    }

    /** Returns false if there is nothing to do now. */
    boolean doWork() {
        if (isSender()) {
            return isDue() && sender.doWork();
        }
        sender.close();
        return false;
    }

    /** A leaving shard does not batch, because its removal waits for the rows. */
    private boolean isDue() {
        return table.head()
                .filter(first -> destination.rules().isDue(table.totals(), table.ageOf(first))
                        || topologies.current().own().state() == ShardState.LEAVING
                        || first.fact().minBlock() <= table.requestFlush().read())
                .isPresent();
    }

    @Override
    public void close() {
        flushRequests.ifPresent(Watch::close);
        try (lease) {
            sender.close();
        }
    }
}
