package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definer.SecurityClauses;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.NestedColumns;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.insert.Inserts;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.TablePlacements;
import io.millrace.database.table.distributed.UnplacedRows;
import io.millrace.database.table.kafka.LentCredentials;
import io.millrace.database.table.newfield.LentAlters;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Sends a statement through the DDL log, and fills the table that it creates. Any thread. */
public record LoggedDdl(CatalogHolder catalog, DdlService ddl, LiveTables tables, TableServices services,
        Inserts inserts,
        Supplier<DatabaseConfig> config, List<DdlHook> hooks) implements StatementTask<DdlStatement> {
    private static final long LARGE_BLOCK_BYTES = 256 << 20;

    @Override
    public QueryResult run(DdlStatement written, StatementCall call) {
        runAs(written, UnaryOperator.identity(), DdlGuard.NONE, call);
        return call.done();
    }

    /**
     * Checks the rights for a statement, and logs another form of it.
     *
     * @param further is asked last
     */
    public void runAs(DdlStatement written, UnaryOperator<DdlStatement> toLog, DdlGuard further, StatementCall call) {
        runAs(written, toLog, further, Optional.empty(), call);
    }

    /** @param cloning gives a new table the parts of the table that the statement clones */
    void runAs(DdlStatement written, UnaryOperator<DdlStatement> toLog, DdlGuard further,
            Optional<Consumer<QualifiedName>> cloning, StatementCall call) {
        QueryContext context = call.context();
        String database = context.currentDatabase();
        DdlStatement statement = completed(withSecurity(written, context), database);
        if (!(statement instanceof DdlStatement.CreateDatabase) && !(statement instanceof DdlStatement.Drop)) {
            tables.requireDatabase(database);
        }
        if (statement instanceof DdlStatement.Attach attach && attach.kind() == DdlStatement.EntityKind.DATABASE) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "ATTACH DATABASE is not supported");
        }
        Runnable execution = () -> discreetly(statement, context,
                () -> execute(statement, toLog, call.guard().and(further), cloning, context));
        if (statement instanceof DdlStatement.AlterTable alter) {
            Catalog now = catalog.catalog();
            now.attached(alter.name().inDatabase(database))
                    .ifPresentOrElse(table -> new TablePlacements(storage(), now).alter(table,
                            alter.actions(), execution), execution);
        } else {
            Catalog before = catalog.catalog();
            execution.run();
            if (statement instanceof DdlStatement.Exchange || statement instanceof DdlStatement.Rename) {
                warnOfUnplacedRows(before, context);
            }
        }
    }

    private void warnOfUnplacedRows(Catalog before, QueryContext context) {
        try {
            new UnplacedRows(storage(), services.contexts()).notices(before, catalog.catalog(), context.principal())
                    .forEach(context::notice);
        } catch (RetriableException e) {
            context.notice("It is not known whether Distributed tables can write to these tables: " + e.getMessage());
        }
    }

    public StorageServices storage() {
        return services.storage();
    }

    private DdlStatement completed(DdlStatement written, String database) {
        DdlStatement statement = written;
        for (DdlHook hook : hooks) {
            statement = hook.complete(statement, database);
        }
        return statement;
    }

    static DdlStatement withSecurity(DdlStatement statement, QueryContext context) {
        return new SecurityClauses(context.principal(), context.settings()).complete(statement);
    }

    private DdlGuard guard(QueryContext context) {
        Principal author = context.principal();
        return new DdlGuard((before, step) -> {
            PrivilegeEscalation.check(author, step);
            new LentCredentials(services).check(author, before, step.next());
            new LentAlters(services).check(author, before, step.next());
        }, statement -> LentCredentials.mayLend(author, statement)
                || (!author.isUnrestricted() && StatementNeeds.dependsOnKind(statement)));
    }

    /** How long a statement waits for other nodes. */
    public Duration timeout(QueryContext context) {
        SettingValues settings = context.settings();
        return settings.isSet(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT)
                ? Duration.ofSeconds(Math.max(1, settings.get(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT)))
                : config.get().ddlTimeout();
    }

    /** Refuses an ALTER, or the loss of a table, as {@link #run} would on this node, and changes nothing. */
    public void check(DdlStatement statement, QueryContext context) {
        String database = context.currentDatabase();
        new DropLimits(tables, context.settings()).check(statement, catalog.catalog(), database, context, hooks);
        if (statement instanceof DdlStatement.AlterTable) {
            discreetly(statement, context,
                    () -> ddl.check(new NestedColumns(catalog.catalog(), database, context.settings())
                            .flatten(TableArguments.qualify(withSecurity(statement, context), database)), database,
                            query -> columns(query, context), guard(context)));
        }
    }

    /** For a statement that is made of a view's present definition. */
    static DdlGuard whileUnchanged(TableEntry view) {
        return new DdlGuard((before, _) -> {
            if (!before.attached(view.name()).equals(Optional.of(view))) {
                throw new UserException(ErrorCode.CANNOT_ASSIGN_ALTER, "View " + view.name()
                        + " was changed by another statement at the same time. Nothing was done; send this one again");
            }
        }, _ -> true);
    }

    /** Runs a check or a change for a statement. Its error says nothing that the author may not see. */
    public void discreetly(Statement statement, QueryContext context, Runnable work) {
        try {
            work.run();
        } catch (UserException e) {
            throw new DiscreetErrors(context, catalog.catalog(), tables.collections()).of(e, statement);
        }
    }

    private void execute(DdlStatement statement, UnaryOperator<DdlStatement> toLog, DdlGuard further,
            Optional<Consumer<QualifiedName>> cloning, QueryContext context) {
        String database = context.currentDatabase();
        Duration timeout = timeout(context);
        SettingValues settings = context.settings();
        // IF NOT EXISTS leaves a table that is there alone, with its rows.
        boolean isThere = statement instanceof DdlStatement.CreateTable create && create.ifNotExists()
                && catalog.catalog().entry(create.name().inDatabase(database)).isPresent();
        new DropLimits(tables, settings).check(statement, catalog.catalog(), database, context, hooks);
        if (!isThere && !settings.get(QuerySettings.ALLOW_NAMED_COLLECTION_OVERRIDE_BY_DEFAULT)) {
            CollectionArguments.requireOverridable(statement, tables.collections());
        }
        NestedColumns nested = new NestedColumns(catalog.catalog(), database,
                settings);
        InferredColumns inferred = new InferredColumns(tables, services.server(), context);
        if (isThere && inferred.isNeeded(statement)) {
            return; // its data may be gone, and nothing would change
        }
        List<DdlHook.Guard> guards = hooks.stream().map(hook -> hook.guard(statement, context)).toList();
        DdlGuard guard = guard(context).and(new DdlGuard((before, step) -> {
            StatementNeeds.recheck(statement, step, new RequestScope(context, before, tables::collections));
            guards.forEach(each -> each.check(before, step));
        }, _ -> guards.stream().anyMatch(DdlHook.Guard::needsInPlace))).and(further);
        UnaryOperator<DdlStatement> run = each -> {
            DdlStatement done = UnstoredColumns.log(
                    nested.flatten(inferred.complete(TableArguments.qualify(each, database))),
                    complete -> log(complete, guard, context), this, context);
            guards.forEach(DdlHook.Guard::finish);
            return done;
        };
        Optional<Consumer<QualifiedName>> fill = statement instanceof DdlStatement.CreateTable create
                && create.as() instanceof DdlStatement.CreateSource.OfQuery query && query.withRows()
                        ? Optional.of(table -> inserts.fill(table, query.query(), context))
                        : cloning;
        Consumer<DdlStatement> tidy = drop -> ddl.execute(drop, database, timeout, _ -> List.of());
        Optional<TableReplacement> replacement = fill
                .flatMap(_ -> TableReplacement.of(statement, catalog.catalog(), database));
        if (replacement.isPresent()) {
            replacement.get().run(database, run, tidy, drop -> log(drop, DdlGuard.NONE, context), fill.orElseThrow());
            return;
        }
        boolean isSync = settings.get(QuerySettings.DATABASE_ATOMIC_WAIT_FOR_DROP_AND_DETACH_SYNCHRONOUSLY);
        DdlStatement logged = run.apply(
                statement instanceof DdlStatement.Drop drop && (isSync || isDiskFull()) ? drop.withSync()
                        : toLog.apply(statement));
        if (!isThere && statement instanceof DdlStatement.CreateTable create && fill.isPresent()
                && !wasOvertaken(logged)) {
            QualifiedName name = create.name().inDatabase(database);
            if (cloning.isPresent()) {
                TableReplacement.dropOnFailure(name, tidy, () -> cloning.get().accept(name));
            } else {
                fill.get().accept(name);
            }
        }
    }

    private DdlStatement log(DdlStatement statement, DdlGuard guard, QueryContext context) {
        try (UnsentRowsGuard outboxes = new UnsentRowsGuard(storage(), context.settings())) {
            return ddl.execute(statement, context.currentDatabase(), timeout(context), query -> columns(query, context),
                    guard.and(outboxes.asDdlGuard()));
        }
    }

    /** Whether IF NOT EXISTS has met a table that another statement created meanwhile, and that the other statement fills. */
    private boolean wasOvertaken(DdlStatement logged) {
        return logged instanceof DdlStatement.CreateTable create && create.ifNotExists()
                && catalog.catalog().entry(create.name()).filter(now -> !now.uuid().equals(create.uuid())).isPresent();
    }

    /** On a full disk, a DROP must free space at once, and keeps nothing for UNDROP. */
    private boolean isDiskFull() {
        return storage().replicas().diskRoom().refusal(LARGE_BLOCK_BYTES, 0).isPresent();
    }

    /** The result columns of a query as they would be written in CREATE TABLE. */
    private List<DdlStatement.ColumnDefinition> columns(Query query, QueryContext context) {
        return Definitions.written(SelectExecutor.describe(query, context, tables));
    }
}
