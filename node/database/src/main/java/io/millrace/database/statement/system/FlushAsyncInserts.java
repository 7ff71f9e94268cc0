package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.asyncinsert.AsyncWriter;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** SYSTEM FLUSH ASYNC INSERT QUEUE. */
public record FlushAsyncInserts(CatalogHolder catalog,
        AsyncInserts queues) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        if (command.argument() != null || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: expected " + command.title() + " [table]");
        }
        Optional<UUID> table = Optional.ofNullable(command.target())
                .map(name -> catalog.catalog().require(name.inDatabase(context.currentDatabase())).uuid());
        Duration timeout = AsyncWriter.timeout(context.settings());
        if (!queues.flushQueues(table, timeout)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "The flush has not ended within " + timeout.toMillis()
                    + " ms (wait_for_async_insert_timeout); see system.asynchronous_inserts");
        }
        return call.done();
    }
}
