package io.millrace.database.statement.define;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;

/** What a feature provides to run POPULATE without missing or repeating a row. Without it, every POPULATE is the plain INSERT … SELECT. */
@FunctionalInterface
public interface ExactPopulation {
    /** Takes no statement, and leaves all that it is given to the inexact task. */
    ExactPopulation NONE = (_, inexact) -> new StatementTask<>() {
        @Override
        public boolean takes(DdlStatement.CreateMaterializedView view, QueryContext context) {
            return false;
        }

        @Override
        public QueryResult run(DdlStatement.CreateMaterializedView view, StatementCall call) {
            return inexact.run(view, call);
        }
    };

    /** Returns a task that takes the statements which it can run exactly. If it is given another one, it passes that to {@code inexact}. */
    StatementTask<DdlStatement.CreateMaterializedView> taskOf(LoggedDdl logged,
            StatementTask<DdlStatement.CreateMaterializedView> inexact);
}
