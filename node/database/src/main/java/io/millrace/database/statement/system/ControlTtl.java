package io.millrace.database.statement.system;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.ttl.Retention;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import java.util.stream.Stream;

/** SYSTEM STOP and START TTL MERGES, of one table or of all that exist now. As in ClickHouse, an unknown name is no error. */
public record ControlTtl(CatalogHolder catalog,
        Retention retention) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Catalog now = catalog.catalog();
        Stream<TableEntry> chosen = command.target() == null ? now.tables()
                : now.attached(call.fullName(command.target()))
                        .map(entry -> entry.innerTable().map(now::require).orElse(entry))
                        .stream();
        chosen.forEach(entry -> retention.setStopped(entry.uuid(), command.action() == SystemAction.STOP_TTL_MERGES));
        return call.done();
    }
}
