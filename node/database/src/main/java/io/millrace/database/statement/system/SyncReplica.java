package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;

/** SYSTEM SYNC REPLICA: waits until all that the table's log has now is applied and here. */
public record SyncReplica(CatalogHolder catalog, Replicas replicas,
        Ticker ticker) implements StatementTask<Statement.SystemCommand> {
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SYNC_PAUSE = Duration.ofMillis(20);
    /** Each slice makes the replica read its log. */
    private static final Duration LOG_SLICE = Duration.ofMillis(500);

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        if (command.target() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "SYSTEM SYNC REPLICA needs a table");
        }
        TableEntry table = catalog.catalog().require(command.target().inDatabase(context.currentDatabase()));
        TableReplica replica = replicas.find(table.uuid())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table.name() + " is not replicated"));
        Deadline deadline = Deadline.after(ticker, SYNC_TIMEOUT);
        try {
            long end = replica.log().lastIndex().orElse(-1);
            if (!awaitApplied(replica, end, deadline, context)) {
                throw timeout(table, "its log is applied up to " + replica.view().appliedIndex() + " of " + end);
            }
        } catch (RetriableException | ConflictException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The log of " + table.name() + " cannot be read: " + e.getMessage(), e);
        }
        // Under steady inserts some newer part may always be on its way.
        long lastBlock = replica.storage()
                .partSet()
                .stream()
                .mapToLong(part -> part.fact().maxBlock())
                .max()
                .orElse(-1);
        if (!Retry.every(SYNC_PAUSE)
                .await(deadline, () -> replica.storage().hasAllUpTo(lastBlock), context::checkRunning)) {
            throw timeout(table,
                    replica.view().queueSize() + " parts are still to be fetched: "
                            + (context.principal().seesAllOf(List.of(table.name())) ? replica.view().lastError()
                                    : context.principal().withheldReason("replicas")));
        }
        return call.done();
    }

    /** Waits in short slices, since KILL QUERY interrupts no thread. */
    private boolean awaitApplied(TableReplica replica, long logIndex, Deadline deadline, QueryContext context) {
        while (!deadline.isPassed()) {
            Deadline slice = Deadline.after(ticker, LOG_SLICE);
            if (replica.awaitApplied(logIndex, slice)) {
                return true;
            }
            context.checkRunning();
            if (!slice.isPassed()) {
                return false; // the replica is closed
            }
        }
        return false;
    }

    private static UserException timeout(TableEntry table, String why) {
        return new UserException(ErrorCode.TIMEOUT_EXCEEDED, "SYNC REPLICA " + table.name() + " took longer than "
                + SYNC_TIMEOUT.toSeconds() + " s: " + why);
    }
}
