package io.millrace.database.statement.query;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.TableResolver;

/** USE. */
public record UseDatabase(TableResolver tables) implements StatementTask<Statement.Use> {
    @Override
    public QueryResult run(Statement.Use statement, StatementCall call) {
        tables.requireDatabase(statement.database());
        call.session().use(statement.database());
        return call.done();
    }
}
