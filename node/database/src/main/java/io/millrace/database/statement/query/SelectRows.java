package io.millrace.database.statement.query;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.TableResolver;

/** SELECT. */
public record SelectRows(TableResolver tables) implements StatementTask<Statement.SelectStatement> {
    @Override
    public QueryResult run(Statement.SelectStatement statement, StatementCall call) {
        call.context().allowPartialAnswer();
        return call.rows(SelectExecutor.answer(statement.query(), call.context(), tables));
    }
}
