package io.millrace.backup.statement;

import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.operation.BackupOperation;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.operation.StatementWatch;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.restore.Restores;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** RESTORE, and its {@code dry_run}, which answers the plan and is no operation. Any thread. */
public record RestoreTask(Restores restores, BackupReaders readers, WrittenPlaces places, OperationStarter starter,
        LoggedDdl ddl) implements StatementTask<Statement.Restore> {

    @Override
    public QueryResult run(Statement.Restore statement, StatementCall call) {
        QueryContext context = call.context();
        RestoreSettings settings = RestoreSettings.of(statement.clause().settings());
        WrittenPlaces.Named named = places.backup(statement.clause(), Privilege.READ, context);
        Restores.Request wanted = new Restores.Request(
                statement.elements().stream().map(element -> element.inDatabase(context.currentDatabase())).toList(),
                settings, ddl.timeout(context), (create, catalog) -> StatementNeeds.check(create,
                        new RequestScope(context, catalog, () -> collections(catalog))));
        Supplier<BackupReader> open = () -> readers.open(named.place(), settings.password(), named.base());
        if (settings.isDryRun()) {
            try (BackupReader reader = open.get()) {
                return call.texts(List.of("severity", "kind", "object", "message"),
                        restores.plan(wanted, reader, context, new StatementWatch(context))
                                .stream()
                                .sorted(Comparator.comparing(PlanLine::severity).reversed())
                                .map(line -> List.of(line.severity().name().toLowerCase(Locale.ROOT), line.kind(),
                                        line.object(), line.text()))
                                .toList());
            }
        }
        return starter.run(
                OperationStarter.wanted(BackupOperation.Kind.RESTORE, settings.operation(), named, statement.clause()),
                settings.operation().isAsync(), false, call, watch -> {
                    try (BackupReader reader = open.get()) {
                        restores.run(wanted, reader, context, watch);
                    }
                });
    }

    private Map<String, NamedCollection> collections(Catalog catalog) {
        return places.services().kafka().setup().under(catalog).collections();
    }
}
