package io.millrace.rebalance.job;

import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The job in ZooKeeper, and the last value that this node has seen. For any thread. Calls throw as those of {@link StoredValue} do. */
final class JobZnode {
    private static final String PATH = "/cluster/rebalance";

    private final StoredValue<RebalanceJob> stored;
    private volatile Optional<RebalanceJob> lastSeen = Optional.empty();

    JobZnode(WriterFence fence) {
        this.stored = new StoredValue<>(fence, PATH, RebalanceJob.CODEC);
    }

    Optional<RebalanceJob> read() {
        return seen(stored.read());
    }

    /** See {@link StoredValue#update}. */
    Optional<RebalanceJob> update(UnaryOperator<Optional<RebalanceJob>> change) {
        return seen(stored.update(change));
    }

    private Optional<RebalanceJob> seen(Optional<RebalanceJob> job) {
        lastSeen = job;
        return job;
    }

    /** Does not ask ZooKeeper. */
    Optional<RebalanceJob> lastSeen() {
        return lastSeen;
    }

    /** Fails once the job is written again. Empty if that job is not running. */
    Optional<ZnodeOp> checkOfRunning(String id) {
        return stored.readVersioned()
                .filter(job -> job.value().id().equals(id) && job.value().isRunning())
                .map(job -> new ZnodeOp.Check(PATH, job.version()));
    }

    Watch watch(Runnable onChange) {
        return stored.watch(onChange);
    }
}
