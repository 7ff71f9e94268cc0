package io.millrace.database.statement;

import io.millrace.database.session.QueryResult;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;

/** Runs one kind of statement. The principal's privilege has been checked. Stateless; any thread. */
@FunctionalInterface
public interface StatementTask<S extends Statement> {
    /** For a task that takes only some statements of its class. */
    default boolean takes(S statement, QueryContext context) {
        return true;
    }

    QueryResult run(S statement, StatementCall call);
}
