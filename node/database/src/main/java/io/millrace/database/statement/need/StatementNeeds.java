package io.millrace.database.statement.need;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CopiedStorage;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.access.Need;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.S3Call;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The grants that each kind of statement requires. They are ClickHouse's, except for what docs/reference/privileges.md marks. */
public final class StatementNeeds {
    private StatementNeeds() {}

    /**
     * @param statement with its user functions expanded
     * @throws UserException ACCESS_DENIED (497)
     */
    public static void check(Statement statement, RequestScope scope) {
        if (!(statement instanceof Statement.SetSettings)) { // so that a session can unset the registry
            EngineNeeds.useRegistry(scope);
        }
        switch (statement) {
            // Lists leave out what the principal may not see.
            case Statement.SelectStatement _,Statement.Explain _,Statement.SetSettings _,Statement.ShowTables _,Statement.ShowDatabases _,Statement.ShowColumns _,Statement.ShowOther _ ->
                {
                }
            // Their tasks check the grants, which depend on whose rights they concern.
            case Statement.SetRole _,Statement.CheckGrant _,ShowAccess _ -> {
            }
            case Statement.Use s -> seeDatabase(s.database(), scope);
            case Statement.ShowCreate s -> see(s.kind(), s.name(), Privilege.SHOW_COLUMNS, scope);
            case Statement.Exists s -> {
                if (!s.temporary()) {
                    see(s.kind(), scope.full(s.name()), Privilege.SHOW_TABLES, scope);
                }
            }
            case Statement.Describe s -> {
                if (s.source() instanceof FromItem.Table table
                        && scope.context().temporaryTable(table.name()).isEmpty()) {
                    see(null, table.name(), Privilege.SHOW_COLUMNS, scope);
                }
            }
            case Statement.CheckTable s -> checkTable(s, scope);
            case Statement.Insert s -> insert(s, scope);
            // Further grants depend on what KILL finds.
            case Statement.Kill s -> onCluster(s.cluster(), scope);
            case Statement.SystemCommand s -> {
                onCluster(s.cluster(), scope);
                SystemNeeds.check(s, scope);
            }
            // Their tasks check the grants, which depend on what the backup holds.
            case Statement.AboutBackups _ -> {
            }
            case JobStatement s -> job(s, scope);
            case DdlStatement s when TemporaryTable.isTargetOf(s, scope.context()) -> temporary(s, scope);
            case DdlStatement s -> {
                onCluster(s.cluster(), scope);
                define(s, scope);
                StoredExpressions.refuseTopics(s);
            }
        }
    }

    /**
     * Checks again before a step is logged: during {@link #check}, other tables or none may have had the statement's names.
     *
     * @param scope with the catalog that the step was made from
     */
    public static void recheck(DdlStatement statement, CatalogStep step, RequestScope scope) {
        define(statement, scope);
        for (CatalogStep.Effect effect : step.effects()) {
            if (effect instanceof CatalogStep.Effect.Appeared(TableEntry table) && table.kind() == TableKind.FILE
                    && statement instanceof DdlStatement.CreateTable create) { // AS file(…) has no engine in its text
                EngineNeeds.create(table.name(), create.uuid(), table.storage(), scope);
            } else if (effect instanceof CatalogStep.Effect.Renamed(QualifiedName before, TableEntry table)) {
                SharedPlaces.checkMove(before, table, scope);
            }
        }
    }

    /** Whether the grant that it needs depends on what a name is: a table, a view or a dictionary. A replacement ends in EXCHANGE. */
    public static boolean dependsOnKind(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.Drop _,DdlStatement.Detach _,DdlStatement.Attach _,DdlStatement.Exchange _ -> true;
            case DdlStatement.CreateTable s -> s.mode() != DdlStatement.CreateMode.CREATE;
            case DdlStatement.CreateView s -> s.orReplace();
            case DdlStatement.CreateMaterializedView s -> s.orReplace();
            default -> false;
        };
    }

    private static void onCluster(@Nullable String cluster, RequestScope scope) {
        if (cluster != null) {
            scope.require(GrantTarget.ALL, Privilege.CLUSTER);
        }
    }

    private static void define(DdlStatement statement, RequestScope scope) {
        switch (statement) {
            case DdlStatement.CreateDatabase s ->
                scope.require(GrantTarget.database(s.name()), Privilege.CREATE_DATABASE);
            case DdlStatement.CreateTable s -> {
                create(s.name(),
                        s.as() instanceof DdlStatement.CreateSource.OfDictionary ? Kind.DICTIONARY : Kind.TABLE,
                        s.mode() != DdlStatement.CreateMode.CREATE, scope);
                if (s.as() instanceof DdlStatement.CreateSource.OfQuery query && query.withRows()) {
                    scope.require(s.name(), Privilege.INSERT);
                }
                definition(s, scope);
            }
            case DdlStatement.CreateView s -> {
                create(s.name(), Kind.VIEW, s.orReplace(), scope);
                StoredExpressions.requireTables(s.definition(), scope);
            }
            case DdlStatement.CreateMaterializedView s -> {
                create(s.name(), Kind.VIEW, s.orReplace(), scope);
                StoredExpressions.requireTables(List.of(s.definition(), s.storage()), scope);
                EngineNeeds.create(s.name(), s.uuid(), qualified(s, scope).storage(), scope);
            }
            case DdlStatement.Attach s -> {
                if (s.kind() == Statement.EntityKind.DATABASE) {
                    scope.require(GrantTarget.database(s.name().name()), Privilege.CREATE_DATABASE);
                } else {
                    scope.require(s.name(), kindOf(s.name(), Kind.of(s.kind()), scope).create);
                }
            }
            case DdlStatement.Drop s -> s.names().forEach(name -> drop(s.kind(), name, scope));
            case DdlStatement.Detach s -> drop(s.kind(), s.name(), scope);
            case DdlStatement.Undrop s -> scope.require(s.name(), Privilege.UNDROP_TABLE);
            case DdlStatement.Rename s -> s.pairs().forEach(pair -> rename(pair.from(), pair.to(), scope));
            case DdlStatement.Exchange s -> {
                rename(s.left(), s.right(), scope);
                rename(s.right(), s.left(), scope);
            }
            case DdlStatement.Truncate s -> {
                scope.require(s.name(), Privilege.TRUNCATE);
                scope.requireUnfiltered(s.name());
            }
            case DdlStatement.Optimize s -> optimize(s, scope);
            case DdlStatement.AlterTable s -> AlterNeeds.check(s.name(), s.actions(), scope);
            case DdlStatement.DeleteFrom s ->
                AlterNeeds.check(s.name(), List.of(new AlterAction.DeleteRows(s.partition(), s.where())), scope);
            case DdlStatement.CreateFunction s -> {
                scope.require(GrantTarget.ALL, Privilege.CREATE_FUNCTION);
                if (s.orReplace()) {
                    scope.require(GrantTarget.ALL, Privilege.DROP_FUNCTION);
                }
            }
            case DdlStatement.DropFunction _ -> scope.require(GrantTarget.ALL, Privilege.DROP_FUNCTION);
            case DdlStatement.CreateNamedCollection s -> {
                scope.require(GrantTarget.named(s.name()), Privilege.CREATE_NAMED_COLLECTION);
                EngineNeeds.nameUrls(s.entries().stream().map(DdlStatement.CollectionEntry::key), scope);
                EngineNeeds.moveLakes(s.name(), s.entries().stream().map(DdlStatement.CollectionEntry::key), scope);
            }
            case DdlStatement.AlterNamedCollection s -> {
                scope.require(GrantTarget.named(s.name()), Privilege.ALTER_NAMED_COLLECTION);
                List<String> changed = Stream
                        .concat(s.set().stream().map(DdlStatement.CollectionEntry::key), s.deleted().stream())
                        .toList();
                SecretRoutes.checkCollection(s.name(), changed.stream(), scope);
                EngineNeeds.moveLakes(s.name(), changed.stream(), scope);
                EngineNeeds.nameUrls(s.set().stream().map(DdlStatement.CollectionEntry::key), scope);
                SharedPlaces.checkCollection(s, scope);
            }
            case DdlStatement.DropNamedCollection s ->
                scope.require(GrantTarget.named(s.name()), Privilege.DROP_NAMED_COLLECTION);
            // Its step checks the author's rights, at its position in the DDL log.
            case AccessStatement _ -> {
            }
        }
    }

    private static void job(JobStatement statement, RequestScope scope) {
        switch (statement) {
            case JobStatement.Rebuild s -> {
                rename(s.table(), s.table(), scope);
                StoredExpressions.requireTables(s.storage(), scope);
                SharedPlaces.check(scope.full(s.table()), null, s.storage(), scope);
            }
            case JobStatement.EndRebuild s -> rename(s.table(), s.table(), scope);
            // Their tasks check more, once they know the tables or the job.
            case JobStatement.Reprocess s -> scope.require(s.view(), Privilege.ALTER_VIEW_MODIFY_QUERY);
            case JobStatement.Cancel _ -> {
            }
        }
    }

    private static void seeDatabase(String name, RequestScope scope) {
        if (!isBuiltIn(name, scope)) {
            scope.require(GrantTarget.database(name), Privilege.SHOW_DATABASES);
        }
    }

    private static void see(Statement.@Nullable EntityKind kind, QualifiedName name, Privilege ofTable,
            RequestScope scope) {
        if (kind == Statement.EntityKind.DATABASE) {
            seeDatabase(name.name(), scope);
        } else if (!hasOwnDefinition(name, scope) && !isBuiltIn(scope.databaseOf(name), scope)) {
            boolean isDictionary = kindOf(name, Kind.TABLE, scope) == Kind.DICTIONARY;
            scope.require(name, isDictionary && !scope.may(name, ofTable) ? Privilege.SHOW_DICTIONARIES : ofTable);
        }
    }

    /** An external table has no definition, so SHOW CREATE and AS take that of the stored table with its name. */
    private static boolean hasOwnDefinition(QualifiedName name, RequestScope scope) {
        return TemporaryTable.find(name, scope.context()).flatMap(TemporaryTable::entry).isPresent();
    }

    /** The names and columns of their tables are no secret. */
    private static boolean isBuiltIn(String database, RequestScope scope) {
        return database.equals(SystemTables.DATABASE)
                || (SystemTables.STANDARD_DATABASES.contains(database)
                        && scope.catalog().database(database).isEmpty());
    }

    /** Part names reveal values of rows. */
    private static void checkTable(Statement.CheckTable check, RequestScope scope) {
        scope.require(check.name(), Privilege.CHECK);
        if (check.parts() instanceof PartitionCommand.NamedPart
                || !scope.context().settings().get(QuerySettings.CHECK_QUERY_SINGLE_VALUE_RESULT)) {
            scope.requireWhole(check.name());
        }
    }

    private static void insert(Statement.Insert insert, RequestScope scope) {
        switch (insert.target()) {
            case Statement.InsertTarget.TableFunction(var call) when call.name().equals(FileCall.FUNCTION) ->
                scope.principal().require(Need.source(Privilege.WRITE, Privilege.FILE));
            case Statement.InsertTarget.TableFunction(var call) when S3Call.isOne(call) ->
                scope.principal().require(Need.source(Privilege.WRITE, Privilege.S3));
            case Statement.InsertTarget.TableFunction _ -> scope.require(GrantTarget.ALL, Privilege.INSERT);
            case Statement.InsertTarget.Table(QualifiedName name) when scope.context()
                    .temporaryTable(name)
                    .isPresent() ->
                {
                }
            case Statement.InsertTarget.Table(QualifiedName name) -> {
                List<String> columns = insert.columns().isEmpty() ? ordinaryColumns(name, insert, scope)
                        : insert.columns();
                ForwardingTables.columnsWritten(scope.full(name), columns, scope.catalog())
                        .forEach((table, written) -> {
                            if (columns.isEmpty()) {
                                scope.require(table, Privilege.INSERT);
                            } else {
                                scope.requireColumns(table, Privilege.INSERT, written);
                            }
                        });
            }
        }
    }

    private static List<String> ordinaryColumns(QualifiedName table, Statement.Insert insert, RequestScope scope) {
        return scope.entry(table)
                .filter(entry -> !entry.kind().isView())
                .stream()
                .flatMap(entry -> entry.columns().stream())
                .filter(column -> column.written().defaultKind() == null
                        || column.written().defaultKind() == DdlStatement.DefaultKind.DEFAULT)
                .map(CatalogColumn::name)
                .filter(name -> !insert.exceptColumns().contains(name))
                .toList();
    }

    /** The owner of a temporary table may do anything with it. */
    private static void temporary(DdlStatement statement, RequestScope scope) {
        if (statement instanceof DdlStatement.CreateTable create) {
            scope.require(GrantTarget.ALL, Privilege.CREATE_TEMPORARY_TABLE);
            StoredExpressions.requireTables(create.definition(), scope);
            if (create.as() instanceof DdlStatement.CreateSource.OfTable(QualifiedName model, _)
                    && !(hasOwnDefinition(model, scope) && create.definition().isEmpty())) {
                copy(model, scope);
            }
        }
    }

    private static void create(QualifiedName name, Kind kind, boolean replaces, RequestScope scope) {
        if (replaces) {
            scope.require(name, kind.create, kindOf(name, kind, scope).drop);
            scope.entry(name).ifPresent(table -> loseRows(table, scope));
        } else {
            scope.require(name, kind.create);
        }
    }

    private static void definition(DdlStatement.CreateTable written, RequestScope scope) {
        DdlStatement.CreateTable create = qualified(written, scope);
        StoredExpressions.requireTables(List.of(create.definition(), create.storage()), scope);
        DdlStatement.Storage storage = create.storage();
        if (create.as() instanceof DdlStatement.CreateSource.OfTable(QualifiedName name, boolean withRows)) {
            if (withRows) {
                scope.requireWhole(name);
                scope.require(create.name(), Privilege.INSERT);
            }
            Optional<TableEntry> model = copy(name, scope);
            if (model.isPresent()) {
                storage = CopiedStorage.of(create, model.get());
                StoredExpressions.requireTables(storage, scope);
                SecretRoutes.checkCopy(create.storage(), storage, scope);
            }
        }
        EngineNeeds.create(create.name(), create.uuid(), storage, scope);
        if (create.as() instanceof DdlStatement.CreateSource.OfQuery query && query.withRows()) {
            TableArguments.destination(storage)
                    .ifPresent(behind -> ForwardingTables.of(behind, scope.catalog())
                            .forEach(table -> scope.require(table, Privilege.INSERT)));
        }
    }

    /** The expressions of the copied table are checked as if the author had written them. */
    private static Optional<TableEntry> copy(QualifiedName model, RequestScope scope) {
        see(null, scope.full(model), Privilege.SHOW_COLUMNS, scope);
        Optional<TableEntry> entry = scope.entry(model);
        entry.ifPresent(table -> StoredExpressions.requireTables(
                List.of(table.elements(), table.columns().stream().map(CatalogColumn::written).toList()), scope));
        return entry;
    }

    @SuppressWarnings("unchecked") // it keeps the kind of the statement
    private static <S extends DdlStatement> S qualified(S statement, RequestScope scope) {
        return (S) TableArguments.qualify(statement, scope.context().currentDatabase());
    }

    private static void drop(Statement.EntityKind kind, QualifiedName name, RequestScope scope) {
        if (kind != Statement.EntityKind.DATABASE) {
            scope.require(name, kindOf(name, Kind.of(kind), scope).drop);
            scope.entry(name).ifPresent(table -> loseRows(table, scope));
            return;
        }
        GrantTarget database = GrantTarget.database(name.name());
        scope.require(database, Privilege.DROP_DATABASE);
        List<TableEntry> tables = scope.catalog()
                .tables()
                .filter(table -> table.database().equals(name.name()))
                .toList();
        // The grant is required on the database, so that the denial names no table.
        tables.stream()
                .filter(table -> !scope.may(table.name(), Kind.of(table).drop))
                .forEach(table -> scope.require(database, Kind.of(table).drop));
        tables.forEach(table -> loseRows(table, scope));
    }

    /** Dropping a table also drops its hidden rows. A row policy does not stop a user who could drop that policy first. */
    private static void loseRows(TableEntry table, RequestScope scope) {
        boolean hasRows = table.kind().has(TableKind.Feature.REPLICA) || table.innerTable().isPresent()
                || List.of(TableKind.MEMORY, TableKind.FILE, TableKind.KEEPER_MAP).contains(table.kind());
        if (hasRows && !scope.principal().isUnrestricted() && !scope.may(table.name(), Privilege.DROP_ROW_POLICY)) {
            scope.requireUnfiltered(table.name());
        }
    }

    /** Grants and policies go by name, so under the new one the table may be open to all. */
    private static void rename(QualifiedName from, QualifiedName to, RequestScope scope) {
        scope.require(from, Privilege.SELECT, Privilege.DROP_TABLE);
        scope.require(to, Privilege.CREATE_TABLE, Privilege.INSERT);
        scope.requireWhole(from);
    }

    private static void optimize(DdlStatement.Optimize optimize, RequestScope scope) {
        for (QualifiedName table : AlterNeeds.holdersOfRows(optimize.name(), scope)) {
            scope.require(table, Privilege.OPTIMIZE);
            if (optimize.deduplicateBy() != null) {
                scope.requireUnfiltered(table);
            }
        }
    }

    /** What a name is, if the principal may know that, and else what the statement takes it for. */
    private static Kind kindOf(QualifiedName name, Kind written, RequestScope scope) {
        return scope.entry(name)
                .filter(_ -> scope.may(name, Privilege.SHOW_TABLES) || scope.may(name, Privilege.SHOW_DICTIONARIES))
                .map(Kind::of)
                .orElse(written);
    }

    private enum Kind {
        TABLE(Privilege.CREATE_TABLE, Privilege.DROP_TABLE), VIEW(Privilege.CREATE_VIEW, Privilege.DROP_VIEW),
        DICTIONARY(Privilege.CREATE_DICTIONARY, Privilege.DROP_DICTIONARY);

        private final Privilege create;
        private final Privilege drop;

        Kind(Privilege create, Privilege drop) {
            this.create = create;
            this.drop = drop;
        }

        static Kind of(TableEntry table) {
            return table.kind().isView() ? VIEW : table.kind() == TableKind.DICTIONARY ? DICTIONARY : TABLE;
        }

        static Kind of(Statement.EntityKind written) {
            return switch (written) {
                case TABLE, DATABASE -> TABLE;
                case VIEW -> VIEW;
                case DICTIONARY -> DICTIONARY;
            };
        }
    }

    /** Whether {@code readonly} forbids it, whatever is granted. */
    public static boolean isWrite(Statement statement) {
        return switch (statement) {
            case Statement.Use _,Statement.SetSettings _,Statement.SelectStatement _,Statement.Explain _,Statement.ShowTables _,Statement.ShowDatabases _,Statement.ShowCreate _,Statement.ShowColumns _,Statement.ShowOther _,Statement.Describe _,Statement.Exists _,Statement.ShowBackups _,Statement.CheckTable _,Statement.CheckBackup _,Statement.SetRole _,Statement.CheckGrant _,ShowAccess _ ->
                false;
            case Statement.Kill kill -> kill.target() == Statement.KillTarget.MUTATION;
            case Statement.SystemCommand command -> !SystemNeeds.isRead(command.action());
            case Statement.Insert _,Statement.Backup _,Statement.Restore _,Statement.DropBackup _,JobStatement _,DdlStatement _ ->
                true;
        };
    }
}
