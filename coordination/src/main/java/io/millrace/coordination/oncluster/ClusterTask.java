package io.millrace.coordination.oncluster;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.OptionalLong;

/**
 * One change of an ON CLUSTER statement, as the code that commits it sees it. It is bound to the thread that makes the change, so that this
 * code serves ON CLUSTER and plain statements alike: without a cluster task, the methods add nothing.
 * <p>
 * A change that asks for {@link #upTo} may have any number of transactions, and is run again after a crash. Any other is complete with its
 * first transaction that has the {@link #marks}. One that asks for neither must be harmless to repeat.
 */
public final class ClusterTask {

    /**
     * The change that this thread is making. It belongs to the whole run of that change: each transaction must carry its marks,
     * whichever code of the storage commits it.
     */
    private static final ScopedValue<ClusterTask> CURRENT = ScopedValue.newInstance();

    private final StatementClaim claim;
    private final ShardProgress before;
    private final int following;
    private OptionalLong lastIndex;
    private OptionalLong awaited = OptionalLong.empty();

    ClusterTask(StatementClaim claim, ShardProgress before, int following) {
        this.claim = claim;
        this.before = before;
        this.following = following;
        this.lastIndex = before.logIndex();
    }

    /** Returns the progress after the change. */
    ShardProgress run(Runnable change) {
        ScopedValue.where(CURRENT, this).run(change);
        return before.at(following, following == ShardProgress.ALL_CHANGED ? awaited : OptionalLong.empty());
    }

    public static boolean isRunning() {
        return CURRENT.isBound();
    }

    /** The log index up to which the change takes rows: that of an earlier try which has committed something, or else this one. */
    public static long upTo(long logIndex) {
        if (!isRunning()) {
            return logIndex;
        }
        ClusterTask clusterTask = CURRENT.get();
        clusterTask.lastIndex = OptionalLong.of(clusterTask.lastIndex.orElse(logIndex));
        return clusterTask.lastIndex.getAsLong();
    }

    /**
     * The operations that each transaction of the change must include.
     *
     * @throws ConflictException another replica has taken over
     */
    public static List<ZnodeOp> marks() {
        if (!isRunning()) {
            return List.of();
        }
        ClusterTask clusterTask = CURRENT.get();
        int next = clusterTask.lastIndex.isPresent() ? clusterTask.before.nextChange() : clusterTask.following;
        return clusterTask.claim.marks(clusterTask.before.at(next, clusterTask.lastIndex));
    }

    /** Records the log entry that the change made, for the statement's follow-up work. A crash may lose it. */
    public static void logged(long logIndex) {
        if (isRunning()) {
            CURRENT.get().awaited = OptionalLong.of(logIndex);
        }
    }
}
