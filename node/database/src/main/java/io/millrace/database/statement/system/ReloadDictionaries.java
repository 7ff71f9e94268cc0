package io.millrace.database.statement.system;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.dictionary.DictionaryRows;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** SYSTEM RELOAD DICTIONARY, and DICTIONARIES, which leaves out those that nobody has used yet. */
public record ReloadDictionaries(CatalogHolder catalog,
        LiveTables tables) implements StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        if (command.action() == SystemAction.RELOAD_DICTIONARIES) {
            catalog.catalog()
                    .tables()
                    .flatMap(table -> dictionary(table).stream())
                    .filter(rows -> rows.status().loadedAt().isPresent())
                    .forEach(rows -> rows.reload(context));
            return call.done();
        }
        String[] quoted = Objects.requireNonNullElse(command.argument(), "").split("\\.", 2);
        if (command.target() == null && List.of(quoted).contains("")) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error: SYSTEM RELOAD DICTIONARY needs a name");
        }
        QualifiedName name = Objects
                .requireNonNullElseGet(command.target(),
                        () -> quoted.length == 2 ? QualifiedName.of(quoted[0], quoted[1]) : QualifiedName.of(quoted[0]))
                .inDatabase(context.currentDatabase());
        catalog.catalog()
                .attached(name)
                .flatMap(this::dictionary)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "Dictionary " + name + " does not exist"))
                .reload(context);
        return call.done();
    }

    private Optional<DictionaryRows> dictionary(TableEntry table) {
        return tables.find(table.uuid()).filter(DictionaryRows.class::isInstance).map(DictionaryRows.class::cast);
    }
}
