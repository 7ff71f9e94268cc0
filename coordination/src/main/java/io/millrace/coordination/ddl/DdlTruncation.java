package io.millrace.coordination.ddl;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the beginning of the log by a snapshot. The steps are described in the package's documentation. Owned by the log maintenance
 * thread; harmless on several nodes at once.
 */
public final class DdlTruncation {
    private static final Logger LOG = LoggerFactory.getLogger(DdlTruncation.class);
    /** The first format level that starts from a snapshot. */
    private static final int READS_SNAPSHOTS = 2;
    /** The limit for one run, because other maintenance waits meanwhile. */
    private static final int MOST_DELETED = 2000;
    private static final int DELETE_BATCH = 500;
    private static final String INTERRUPTED = "truncation of the DDL log was interrupted; it continues in the next run";

    private final Znodes znodes;
    private final WriterFence fence;
    private final DdlLog log;
    private final DdlSnapshots snapshots;
    private final DdlProgress progress;
    private final int keptStatements;
    /** The node that was last logged as blocking truncation. */
    private String heldUpBy = "";

    /** The state that truncation decides on. No node that started after {@code mark} was read has an older snapshot than that. */
    private record Seen(Versioned<SnapshotMark> mark, DdlProgress.Slowest slowest) {}

    /** @param keptStatements that all nodes have applied, and that stay all the same; the last one always does */
    public DdlTruncation(Znodes znodes, WriterFence fence, int keptStatements) {
        this.znodes = znodes;
        this.fence = fence;
        this.log = new DdlLog(znodes, fence);
        this.snapshots = new DdlSnapshots(znodes, fence);
        this.progress = new DdlProgress(znodes, fence);
        this.keptStatements = Math.max(1, keptStatements);
    }

    /**
     * Truncates the log if it has more than twice as many statements as are kept.
     *
     * @param state what this node has made of the log so far
     * @return how many statements were deleted; the next call goes on where this one ended
     * @throws RetriableException interrupted; the next call goes on
     */
    public int run(Supplier<DdlSnapshot> state) {
        long firstKept = log.firstKeptIndex();
        if (log.counts().createdEver() - firstKept > 2L * keptStatements && isWorthIt(firstKept)) {
            snapshots.replace(state.get()); // steps 2 to 4
            raiseFirstKept(); // steps 5 and 6
        }
        return deleteOld(); // steps 7 and 8
    }

    // step 1
    private boolean isWorthIt(long firstKept) {
        DdlProgress.Slowest slowest = progress.slowest();
        boolean isWorthIt = slowest.index() + 1 - firstKept > 2L * keptStatements;
        String holdsUp = isWorthIt ? "" : slowest.node();
        if (!isWorthIt && !holdsUp.equals(heldUpBy)) {
            LOG.info("The DDL log cannot be truncated until node {} catches up; it has applied up to statement {}",
                    slowest.node(), slowest.index());
        }
        heldUpBy = holdsUp;
        return isWorthIt;
    }

    private Seen look() {
        return fence.readSettled(() -> new Seen(SnapshotMark.read(znodes)
                .orElseThrow(() -> new RetriableException("the ZooKeeper server lags: no " + SnapshotMark.PATH)),
                progress.slowest()));
    }

    private void raiseFirstKept() {
        Seen seen = look(); // step 5
        SnapshotMark mark = seen.mark().value();
        long next = Math.min(mark.index(), seen.slowest().index()) + 1 - keptStatements;
        if (next <= mark.firstKeptIndex()) {
            return;
        }
        List<ZnodeOp> ops = new ArrayList<>();
        ops.add(new ZnodeOp.SetData(SnapshotMark.PATH, SnapshotMark.CODEC.text(mark.withFirstKept(next)),
                seen.mark().version()));
        String first = DdlLog.path(0);
        if (znodes.exists(first)) {
            ops.add(new ZnodeOp.SetData(first, guard().encode(), Znodes.ANY_VERSION));
        }
        znodes.multiOrRetryLater(ops, INTERRUPTED); // step 6
    }

    /** The first statement of a truncated log. Releases without snapshots cannot read it, so they never take the log for complete. */
    private LoggedStatement guard() {
        return LoggedStatement
                .of("truncated", fence.node(), "SELECT 'The log is truncated, see " + SnapshotMark.PATH + "'", Map.of())
                .withFormatLevel(READS_SNAPSHOTS);
    }

    private int deleteOld() {
        long firstKept = log.firstKeptIndex();
        List<Long> old = firstKept == 0 ? List.of() : log.indexesBelow(firstKept, MOST_DELETED);
        // step 7
        if (old.isEmpty() || look().slowest().index() + 1 < firstKept) {
            return 0;
        }
        for (int from = 0; from < old.size(); from += DELETE_BATCH) {
            List<Long> batch = old.subList(from, Math.min(old.size(), from + DELETE_BATCH));
            batch.forEach(log::deleteResults); // step 8
            delete(batch);
        }
        LOG.info("DDL log: {} statements below {} deleted; the snapshot has them", old.size(), firstKept);
        return old.size();
    }

    private void delete(List<Long> batch) {
        List<ZnodeOp> ops = batch.stream()
                .<ZnodeOp> map(index -> new ZnodeOp.Delete(DdlLog.path(index), Znodes.ANY_VERSION))
                .toList();
        try {
            znodes.multi(ops);
        } catch (ZnodeConflictException e) {
            // Another node truncates too, or a number was passed over: what is left goes one by one.
            for (ZnodeOp op : ops) {
                if (znodes.exists(op.path())) {
                    znodes.multiOrRetryLater(List.of(op), INTERRUPTED);
                }
            }
        } catch (UnknownOutcomeException e) {
            throw new RetriableException(INTERRUPTED, e);
        }
    }
}
