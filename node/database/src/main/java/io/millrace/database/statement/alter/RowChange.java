package io.millrace.database.statement.alter;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.List;

/** A statement that can be checked on one node and run on others. */
interface RowChange<S extends Statement> extends StatementTask<S> {

    /** Checks the statement. Nothing changes until the results are run, in order. */
    List<Runnable> prepare(S statement, QueryContext context);

    @Override
    default QueryResult run(S statement, StatementCall call) {
        prepare(statement, call.context()).forEach(Runnable::run);
        return call.done();
    }
}
