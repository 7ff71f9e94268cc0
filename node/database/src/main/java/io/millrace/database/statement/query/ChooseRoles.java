package io.millrace.database.statement.query;

import io.millrace.catalog.access.Principals;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.RoleChoice;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import java.util.Optional;

/** SET ROLE. It holds from the session's next statement. */
public record ChooseRoles(Principals principals) implements StatementTask<Statement.SetRole> {
    @Override
    public QueryResult run(Statement.SetRole statement, StatementCall call) {
        call.session()
                .chooseRoles(Optional.ofNullable(statement.roles())
                        .map(wanted -> RoleChoice.of(wanted, call.context().principal(), principals)));
        return call.done();
    }
}
