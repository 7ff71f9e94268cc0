package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * SYSTEM STOP and START of TTL MERGES or MOVES, of one table or of all that exist now. As in ClickHouse, an unknown name is no error.
 *
 * @param stop       the action that stops the work
 * @param setStopped takes the table, and whether it is stopped
 */
public record ControlWork(CatalogHolder catalog, SystemAction stop, BiConsumer<UUID, Boolean> setStopped)
        implements
            StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Catalog now = catalog.catalog();
        Stream<TableEntry> chosen = command.target() == null ? now.tables()
                : now.attached(call.fullName(command.target()))
                        .map(entry -> entry.innerTable().map(now::require).orElse(entry))
                        .stream();
        chosen.forEach(entry -> setStopped.accept(entry.uuid(), command.action() == stop));
        return call.done();
    }
}
