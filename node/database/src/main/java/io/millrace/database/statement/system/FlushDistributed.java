package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import java.util.Optional;

/** SYSTEM FLUSH DISTRIBUTED. Distributed tables write through, so it only checks the name. */
public record FlushDistributed(CatalogHolder catalog) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Optional.ofNullable(command.target()).map(call::fullName).ifPresent(catalog.catalog()::require);
        return call.done();
    }
}
