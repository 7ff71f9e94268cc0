package io.millrace.rebalance.job;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The job in ZooKeeper. For any thread. Without a connection all calls throw {@link RetriableException}. */
final class JobZnode {
    private static final Logger LOG = LoggerFactory.getLogger(JobZnode.class);
    private static final int ATTEMPTS = 10;

    private final Znodes znodes;
    private volatile @Nullable RebalanceJob lastSeen;

    JobZnode(Znodes znodes) {
        this.znodes = znodes;
    }

    Optional<RebalanceJob> read() {
        Optional<RebalanceJob> job = znodes.read(RebalanceJob.PATH).map(znode -> RebalanceJob.decode(znode.text()));
        lastSeen = job.orElse(null);
        return job;
    }

    /** What this node last read or wrote. Asks nobody. */
    @Nullable
    RebalanceJob lastSeen() {
        return lastSeen;
    }

    /** Fails once the job is written again. Empty if that job is not running. */
    Optional<ZnodeOp> checkOfRunning(String id) {
        return znodes.read(RebalanceJob.PATH).filter(znode -> {
            RebalanceJob job = RebalanceJob.decode(znode.text());
            return job.id().equals(id) && job.isRunning();
        }).map(znode -> new ZnodeOp.Check(RebalanceJob.PATH, znode.version()));
    }

    Watch watch(Runnable onChange) {
        return znodes.watch(RebalanceJob.PATH, onChange);
    }

    /**
     * @param change is applied again after a conflict or a lost reply, so it must be harmless to repeat
     * @return the job as it is afterwards
     */
    Optional<RebalanceJob> update(UnaryOperator<Optional<RebalanceJob>> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<Znode> stored = znodes.read(RebalanceJob.PATH);
            Optional<RebalanceJob> before = stored.map(znode -> RebalanceJob.decode(znode.text()));
            Optional<RebalanceJob> after = change.apply(before);
            if (after.isEmpty() || after.equals(before)) {
                return before;
            }
            String text = after.get().encode();
            if (stored.isEmpty()) {
                znodes.ensurePath("/cluster");
            }
            try {
                znodes.multi(List.of(
                        stored.isEmpty() ? new ZnodeOp.Create(RebalanceJob.PATH, text, ZnodeOp.CreateMode.PERSISTENT)
                                : new ZnodeOp.SetData(RebalanceJob.PATH, text, stored.get().version())));
                lastSeen = after.get();
                return after;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                LOG.debug("The rebalance may not be written, and is read again: {}", e.getMessage());
            }
        }
        throw new RetriableException("the state of the rebalance was not written in " + ATTEMPTS + " attempts");
    }
}
