package io.millrace.database.statement.show;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.Optional;

/** EXISTS. */
public record TellExistence(CatalogHolder catalog, LiveTables tables) implements StatementTask<Statement.Exists> {
    @Override
    public QueryResult run(Statement.Exists statement, StatementCall call) {
        QueryContext context = call.context();
        boolean isThere = switch (statement.kind()) {
            case DATABASE -> tables.databaseExists(statement.name().name());
            case DICTIONARY -> catalog.catalog()
                    .attached(call.fullName(statement.name()))
                    .filter(table -> table.kind() == TableKind.DICTIONARY)
                    .isPresent();
            case TABLE, VIEW -> {
                QualifiedName name = call.fullName(statement.name());
                Optional<TableEntry> entry = catalog.catalog().attached(name);
                yield statement.temporary() ? context.temporaryTable(statement.name()).isPresent()
                        : (tables.names().builtIn(name).isPresent() || entry.isPresent()
                                && (statement.kind() == Statement.EntityKind.TABLE || entry.get().kind().isView()));
            }
        };
        return call.result(isThere);
    }
}
