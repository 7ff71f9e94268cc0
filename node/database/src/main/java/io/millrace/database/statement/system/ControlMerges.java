package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.Catalog;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.TableMerges;
import java.util.List;

/** SYSTEM STOP and START MERGES, of one table or of all that are open now. As in ClickHouse, a name without merges is no error. */
public record ControlMerges(CatalogHolder catalog,
        Merges merges) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Catalog now = catalog.catalog();
        List<TableMerges> chosen = command.target() == null ? merges.all()
                : now.attached(call.fullName(command.target()))
                        .flatMap(entry -> merges.find(entry.target().map(now::require).orElse(entry).uuid()))
                        .stream()
                        .toList();
        chosen.forEach(command.action() == SystemAction.STOP_MERGES ? TableMerges::stop : TableMerges::start);
        return call.done();
    }
}
