package io.millrace.database.table.insert;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.RowFlow;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.StaleViewsException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a commit prove that its plan is current. The transaction checks that the DDL log still ends where this node has last seen it, which
 * costs no round trip. If the log has grown, the guard reads the new statements, and the block keeps its parts unless they have changed
 * where its rows go. So a node that has stood still or lost ZooKeeper cannot commit rows past a view that it has not heard of.
 *
 * <p>Not thread-safe; owned by the committing thread.
 */
final class PlanGuard implements CommitGuard {
    private final LoggedCatalog logged;
    private final RowFlow flow;
    private final BooleanSupplier isHardToRepeat;
    private @Nullable ZnodeOp check;
    private boolean hasLogGrown;

    /**
     * @param isHardToRepeat whether the block should rather keep its plan, if it began before the change was acknowledged and so may count
     *     as having come first
     */
    PlanGuard(LoggedCatalog logged, RowFlow flow, BooleanSupplier isHardToRepeat) {
        this.logged = logged;
        this.flow = flow;
        this.isHardToRepeat = isHardToRepeat;
    }

    /** @throws StaleViewsException the block must be planned again */
    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        LoggedCatalog.End end = hasLogGrown ? logged.read(flow.catalog()) : logged.known(flow.catalog());
        hasLogGrown = false;
        requireSameFlow(end);
        check = end.check();
        return List.of(check);
    }

    @Override
    public void failed(String path) {
        hasLogGrown |= check != null && check.path().equals(path);
    }

    /**
     * Proves the plan of a block that has no transaction, because it has neither parts nor Kafka offsets.
     *
     * @throws StaleViewsException the block must be planned again
     * @throws RetriableException ZooKeeper does not answer
     */
    void confirm() {
        requireSameFlow(logged.confirmed(flow.catalog()));
    }

    private void requireSameFlow(LoggedCatalog.End end) {
        if (!flow.isSameIn(end.catalog())
                && !(isHardToRepeat.getAsBoolean() && logged.wasAwaitedAfter(flow.catalog()))) {
            throw new StaleViewsException("a statement has changed where the rows of " + flow.start().name() + " go");
        }
    }
}
