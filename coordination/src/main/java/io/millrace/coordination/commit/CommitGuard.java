package io.millrace.coordination.commit;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What must still be true when a block is committed. Asked on the committing thread. */
public interface CommitGuard {
    CommitGuard NONE = _ -> List.of();

    /**
     * More operations for the next try. No earlier try is under way any more.
     *
     * @param heads of the logs that the try writes to, at the versions that it checks
     * @throws RetriableException ends the commit, which is not applied
     */
    List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads);

    /** An operation on this znode did not fit. It may be another guard's. The commit tries again. */
    default void failed(String path) {}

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
        };
    }
}
