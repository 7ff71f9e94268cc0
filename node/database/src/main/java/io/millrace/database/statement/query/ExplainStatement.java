package io.millrace.database.statement.query;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.explain.Explanation;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.TableResolver;

/** EXPLAIN. */
public record ExplainStatement(TableResolver tables) implements StatementTask<Statement.Explain> {
    @Override
    public QueryResult run(Statement.Explain statement, StatementCall call) {
        return call.rows(Explanation.of(statement, call.context(), tables));
    }
}
