package io.millrace.database.statement;

import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.asyncinsert.AsyncWriter;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** The flushes of asynchronous inserts that statements cause. Any thread. */
record InsertFlushes(CatalogHolder catalog, AsyncInserts queues) {
    static final String COMMAND = "FLUSH ASYNC INSERT QUEUE";

    /** Makes a statement see the inserts that were answered before it. */
    void before(Statement statement, QueryContext context) {
        // An INSERT with data may join the same batch, so it decides by itself.
        boolean hasData = statement instanceof Statement.Insert insert
                && insert.source() instanceof Statement.InsertSource.InlineData;
        if (hasData || !queues.hasEarlyAnswers()) {
            return;
        }
        if (statement instanceof DdlStatement) {
            queues.flushBeforeDdl();
        } else {
            context.usage().beforeFirstUse(name -> catalog.catalog().attached(name).ifPresent(queues::flushAnswered));
        }
    }

    void run(Statement.SystemCommand command, QueryContext context) {
        if (command.argument() != null || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: expected SYSTEM " + COMMAND + " [table]");
        }
        Optional<UUID> table = Optional.ofNullable(command.target())
                .map(name -> catalog.catalog().require(name.inDatabase(context.currentDatabase())).uuid());
        Duration timeout = AsyncWriter.timeout(context.settings());
        if (!queues.flushQueues(table, timeout)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "The flush has not ended within " + timeout.toMillis()
                    + " ms (wait_for_async_insert_timeout); see system.asynchronous_inserts");
        }
    }
}
