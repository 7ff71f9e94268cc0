package io.millrace.database.table.mergetree;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;

/** Keeps queries away from a new replica until it has the table's parts, and from any replica that cannot read a cold part yet. */
public final class FillGate {
    /** Enough for a small table. With a large one, the client should soon try another node. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private FillGate() {}

    /** @throws UserException ALL_REPLICAS_ARE_STALE (369) */
    public static void await(TableReplica replica, TableDefinition table, QueryContext context) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, PATIENCE);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        while (!replica.firstFill().isReadable()) {
            context.checkRunning();
            if (!retry.pause(deadline)) {
                Optional<String> cold = replica.changes().absentColdPart();
                if (cold.isPresent()) {
                    throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE, "This node cannot read table "
                            + table.fullName() + " yet: " + cold.get()
                            + ". Send the query to another node, or try again later");
                }
                ReplicaSummary view = replica.view();
                throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                        "This node is still copying table " + table.fullName() + ", with "
                                + view.queueSize()
                                + " parts in its queue. Send the query to another node, or try again later"
                                + (view.lastError().isEmpty() ? "" : ". Last error: " + view.lastError()));
            }
        }
    }
}
