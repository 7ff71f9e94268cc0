package io.millrace.rebalance.run;

import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The rebalance in ZooKeeper, and the last value that this node has seen. For any thread. Calls throw as those of {@link StoredValue} do. */
final class RebalanceZnode {
    private static final String PATH = "/cluster/rebalance";

    private final StoredValue<Rebalance> stored;
    private volatile Optional<Rebalance> lastSeen = Optional.empty();

    RebalanceZnode(WriterFence fence) {
        this.stored = new StoredValue<>(fence, PATH, Rebalance.CODEC);
    }

    Optional<Rebalance> read() {
        return seen(stored.read());
    }

    /** See {@link StoredValue#update}. */
    Optional<Rebalance> update(UnaryOperator<Optional<Rebalance>> change) {
        return seen(stored.update(change));
    }

    private Optional<Rebalance> seen(Optional<Rebalance> rebalance) {
        lastSeen = rebalance;
        return rebalance;
    }

    /** Does not ask ZooKeeper. */
    Optional<Rebalance> lastSeen() {
        return lastSeen;
    }

    /** Fails once the rebalance is written again. Empty if that rebalance is not running. */
    Optional<ZnodeOp> checkOfRunning(String id) {
        return stored.readVersioned()
                .filter(rebalance -> rebalance.value().id().equals(id) && rebalance.value().isRunning())
                .map(rebalance -> new ZnodeOp.Check(PATH, rebalance.version()));
    }

    Watch watch(Runnable onChange) {
        return stored.watch(onChange);
    }
}
