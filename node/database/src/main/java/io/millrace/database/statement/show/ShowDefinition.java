package io.millrace.database.statement.show;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.ShownStatements;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableSource;
import java.util.List;
import java.util.Optional;

/** SHOW CREATE. */
public record ShowDefinition(CatalogHolder catalog, LiveTables tables) implements StatementTask<Statement.ShowCreate> {
    @Override
    public QueryResult run(Statement.ShowCreate statement, StatementCall call) {
        return call.texts(List.of("statement"), List.of(List.of(text(statement, call.context()))));
    }

    private String text(Statement.ShowCreate s, QueryContext context) {
        Catalog now = catalog.catalog();
        if (s.kind() == Statement.EntityKind.DATABASE) {
            String name = s.name().name();
            boolean isStandard = SystemTables.STANDARD_DATABASES.contains(name) && now.database(name).isEmpty();
            if (!tables.databaseExists(name)) {
                now.requireDatabase(name);
            }
            String engine = name.equals(SystemTables.DATABASE) ? "Atomic" : isStandard ? "Memory" : "Replicated";
            return "CREATE DATABASE " + SqlText.identifier(name) + "\nENGINE = " + engine;
        }
        Optional<TableEntry> temporary = TemporaryTable.find(s.name(), context).flatMap(TemporaryTable::entry);
        if (temporary.isPresent()) {
            return ShownStatements.temporaryText(temporary.get());
        }
        QualifiedName name = s.name().inDatabase(context.currentDatabase());
        Optional<TableSource> builtIn = tables.names().builtIn(name);
        if (builtIn.isPresent()) {
            return ShownStatements.builtIn(builtIn.get());
        }
        TableEntry table = now.attached(name).orElseGet(() -> now.require(name));
        return new ShownStatements(now, tables::viewColumns).text(table);
    }
}
