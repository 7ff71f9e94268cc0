package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.StrictDates;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ColumnTypes;
import io.millrace.catalog.definition.Completion;
import io.millrace.catalog.definition.NestedColumns;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.table.DraftTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.ToTimeCalls;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Takes statements through the checks of {@link LoggedDdl} on catalogs that exist only in memory. It logs nothing and opens no table.
 * Used by the thread of one statement.
 *
 * @param context has the author of the statements, and the database for names without one
 * @param texts see {@link DraftTables}
 */
public record DraftDdl(LoggedDdl logged, QueryContext context, IdentityHashMap<TableEntry, String> texts) {
    public DraftDdl(LoggedDdl logged, QueryContext context) {
        this(logged, context, new IdentityHashMap<>());
    }

    /** @param statement as it would be logged */
    public record Drafted(DdlStatement statement, CatalogStep step) {}

    /**
     * Returns what a statement would make of a catalog. Only the rules of the catalog itself are checked.
     *
     * @param settings of this statement alone
     */
    public Drafted propose(DdlStatement written, List<Setting> settings, Catalog catalog) {
        DraftTables tables = tablesOf(catalog);
        String database = context.currentDatabase();
        DdlStatement statement = LoggedDdl.withSecurity(catalog.functions()
                .expand(
                        (DdlStatement) ToTimeCalls.renamed(written,
                                context.settings().with(settings).get(QuerySettings.USE_LEGACY_TO_TIME))),
                context);
        for (DdlHook hook : logged.hooks()) {
            statement = hook.prepareDraft(statement, tables, catalog, context);
        }
        ColumnTypes types = new ColumnTypes() {
            @Override
            public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
                return Definitions.written(describe(query, catalog));
            }

            @Override
            public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
                return tables.typeOf(expression, columns);
            }
        };
        DdlStatement complete = new Completion(catalog, database, UUID::randomUUID, types)
                .complete(new NestedColumns(catalog, database, context.settings().with(settings))
                        .flatten(TableArguments.qualify(statement, database)));
        CatalogStep step;
        try {
            step = CatalogMachine.propose(catalog, complete);
        } catch (UserException e) {
            throw new DiscreetErrors(context, catalog, tables.collections()).of(e, statement);
        }
        return new Drafted(complete, StrictDates.marked(complete, catalog, step.next(), tables.collections())
                .map(marked -> CatalogMachine.propose(catalog, marked))
                .orElse(step));
    }

    /** Returns the columns that a query would answer to the author. */
    public Schema describe(Query query, Catalog catalog) {
        return SelectExecutor.describe(query, context, tablesOf(catalog));
    }

    /** @throws UserException ACCESS_DENIED (497) if the author may not send the statement */
    public void requireGrants(Statement statement, Catalog catalog) {
        StatementNeeds.check(statement, new RequestScope(context, catalog, tablesOf(catalog)::collections));
    }

    /** Refuses a statement that the author may not send, or after which a table could not run. */
    public void check(Drafted drafted, Catalog before) {
        requireGrants(drafted.statement() instanceof DdlStatement.CreateTableOrView create ? create.withoutUuid()
                : drafted.statement(), before);
        PrivilegeEscalation.check(context.principal(), drafted.step());
        DraftTables tables = tablesOf(before);
        logged.discreetly(drafted.statement(), context, () -> {
            logged.hooks().forEach(hook -> hook.checkDraft(before, drafted.step(), tables, context));
            tables.check(drafted.step());
        });
    }

    /** Refuses a step after which a table could not run. It asks for no grants, so the step must not define a view. */
    public void checkTables(Statement statement, CatalogStep step, Catalog before) {
        logged.discreetly(statement, context, () -> tablesOf(before).check(step));
    }

    /** Returns the catalog after a statement, with the dead-letter tables that the node would create for it. */
    public Catalog after(Drafted drafted) {
        Catalog next = drafted.step().next();
        if (!DeadLetterTables.areIn(next) && tablesOf(next).needsDeadLetters(drafted.step())) {
            for (DdlStatement create : DeadLetterTables.statements().toList()) {
                next = propose(create, List.of(), next).step().next();
            }
        }
        return next;
    }

    /** Returns the named collections of a catalog and of the configuration, by name. */
    public Map<String, NamedCollection> collectionsOf(Catalog catalog) {
        return tablesOf(catalog).collections();
    }

    private DraftTables tablesOf(Catalog catalog) {
        DraftTables tables = new DraftTables(logged.tables(), catalog, texts);
        var _ = context.useDictionaries(tables);
        return tables;
    }
}
