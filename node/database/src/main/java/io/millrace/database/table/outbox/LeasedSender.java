package io.millrace.database.table.outbox;

import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.lease.Leases;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.storage.replica.ReplicaContext;

/** Sends while this node has the outbox's lease. Owned by the outbox's thread; any thread may ask {@link #isSender}. */
final class LeasedSender implements AutoCloseable {
    private final OutboxTopic topic;
    private final OutboxSender sender;
    private final Hold lease;

    LeasedSender(OutboxTable table, OutboxTopic topic, StorageServices storage) {
        ReplicaContext node = storage.context();
        String id = table.readTransactionalId();
        this.topic = topic;
        this.sender = new OutboxSender(table, largestBytes -> topic.openTransactions(id, largestBytes),
                node.failpoints());
        this.lease = new Leases(node.znodes(), node.ephemerals()).contend(id, storage.nodeName());
    }

    boolean isFor(OutboxTopic current) {
        return topic.equals(current);
    }

    boolean isSender() {
        return lease.state() == HoldState.HELD;
    }

    /** Returns false if there is nothing to do now. */
    boolean doWork() {
        if (isSender()) {
            return sender.doWork();
        }
        sender.close();
        return false;
    }

    @Override
    public void close() {
        try (lease) {
            sender.close();
        }
    }
}
