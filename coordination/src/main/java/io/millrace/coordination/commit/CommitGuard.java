package io.millrace.coordination.commit;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A condition that must still hold when a block is committed. The guard adds operations to the commit's ZooKeeper multi, so the condition
 * is checked atomically with the commit. Its methods are called on the committing thread.
 */
public interface CommitGuard {
    CommitGuard NONE = _ -> List.of();

    /**
     * Returns the operations to add to the next attempt of the commit. No earlier attempt is in flight when this method is called.
     *
     * @param heads the head znode of each table log that the attempt writes to, at the versions that the attempt checks
     * @throws RetriableException to end the commit without applying it
     */
    List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads);

    /**
     * Tells the guard that an operation on this znode conflicted, so that it can read the znode again before the commit is retried. The
     * operation may have been another guard's.
     */
    default void failed(String path) {}

    /**
     * Tells the guard before an attempt that a target has had the block, and is left out.
     *
     * @param target the position of the target in the commit
     * @throws RetriableException to end the commit without applying it to the other targets
     */
    default void skips(int target, TargetResult.AlreadyThere earlier) {}

    default CommitGuard and(CommitGuard second) {
        CommitGuard first = this;
        return new CommitGuard() {
            @Override
            public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
                List<ZnodeOp> ops = new ArrayList<>(first.ops(heads));
                ops.addAll(second.ops(heads));
                return ops;
            }

            @Override
            public void failed(String path) {
                first.failed(path);
                second.failed(path);
            }

            @Override
            public void skips(int target, TargetResult.AlreadyThere earlier) {
                first.skips(target, earlier);
                second.skips(target, earlier);
            }
        };
    }
}
