package io.millrace.server.main;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.coordination.oncluster.ClusterQueueRunner;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.Activity;
import io.millrace.database.refresh.RefreshCommands;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.access.ChangeAccess;
import io.millrace.database.statement.access.ShowRights;
import io.millrace.database.statement.alter.AlterIndexes;
import io.millrace.database.statement.alter.AlterParts;
import io.millrace.database.statement.alter.AlterRows;
import io.millrace.database.statement.alter.AlterTable;
import io.millrace.database.statement.alter.KillMutation;
import io.millrace.database.statement.alter.LightweightDelete;
import io.millrace.database.statement.alter.OptimizeTable;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.alter.SmallTableChange;
import io.millrace.database.statement.alter.TableCheck;
import io.millrace.database.statement.alter.TargetTables;
import io.millrace.database.statement.alter.TruncateTable;
import io.millrace.database.statement.define.CloneTable;
import io.millrace.database.statement.define.ExactPopulation;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.define.TemporaryTableDdl;
import io.millrace.database.statement.define.UnstoredColumns;
import io.millrace.database.statement.define.UnusedUuids;
import io.millrace.database.statement.define.ViewComments;
import io.millrace.database.statement.insert.Population;
import io.millrace.database.statement.insert.QueryLogViews;
import io.millrace.database.statement.oncluster.AfterBacklog;
import io.millrace.database.statement.oncluster.AllNodes;
import io.millrace.database.statement.oncluster.AllShards;
import io.millrace.database.statement.oncluster.PartialFill;
import io.millrace.database.statement.oncluster.ShardedDdl;
import io.millrace.database.statement.query.ChooseRoles;
import io.millrace.database.statement.query.ExplainStatement;
import io.millrace.database.statement.query.KillQuery;
import io.millrace.database.statement.query.OwnShardNotice;
import io.millrace.database.statement.query.SelectRows;
import io.millrace.database.statement.query.SetInSession;
import io.millrace.database.statement.query.UseDatabase;
import io.millrace.database.statement.show.DescribeTable;
import io.millrace.database.statement.show.ShowDefinition;
import io.millrace.database.statement.show.ShowLists;
import io.millrace.database.statement.show.TellExistence;
import io.millrace.database.statement.system.ControlConsumers;
import io.millrace.database.statement.system.ControlMerges;
import io.millrace.database.statement.system.ControlWork;
import io.millrace.database.statement.system.DropReplica;
import io.millrace.database.statement.system.FlushAsyncInserts;
import io.millrace.database.statement.system.FlushDistributed;
import io.millrace.database.statement.system.FlushOutbox;
import io.millrace.database.statement.system.PermanentPause;
import io.millrace.database.statement.system.ReloadDictionaries;
import io.millrace.database.statement.system.ReplayDeadLetters;
import io.millrace.database.statement.system.SyncReplica;
import io.millrace.database.system.AccessListing;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.ttl.Retention;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.replica.Replicas;
import java.util.Set;

/** Which task runs which statement. Used once, by the thread {@code startup}. */
final class NodeStatements {
    private final StatementTasks tasks = new StatementTasks();
    private final CatalogHolder catalog;
    private final LiveTables tables;
    private final StorageServices storage;
    private final Ticker ticker;
    private final ExactPopulation exactPopulation;

    NodeStatements(CatalogHolder catalog, LiveTables tables, StorageServices storage, ExactPopulation exactPopulation) {
        this.exactPopulation = exactPopulation;
        this.catalog = catalog;
        this.tables = tables;
        this.storage = storage;
        this.ticker = storage.ticker();
    }

    StatementTasks tasks() {
        return tasks;
    }

    /** Before all others, which act on this node or its shard. */
    void addOnCluster(ShardChanges changes) {
        tasks.add(AccessStatement.class, new ChangeAccess(changes.logged()));
        tasks.add(DdlStatement.CreateTableOrView.class,
                new UnusedUuids(tasks, catalog::catalog, storage.context().znodes(), storage.context().fence()));
        tasks.add(Statement.class, new AllNodes(changes.logged(), tasks));
        tasks.add(Statement.class, new AllShards(changes));
    }

    void addQueries(Activity activity, AccessListing access) {
        tasks.add(Statement.SelectStatement.class,
                new OwnShardNotice(new SelectRows(tables), storage.topologies(), catalog::catalog));
        tasks.add(Statement.Explain.class, new ExplainStatement(tables));
        tasks.add(Statement.Use.class, new UseDatabase(tables));
        tasks.add(Statement.SetSettings.class, new SetInSession(tables.principals()));
        tasks.add(Statement.SetRole.class, new ChooseRoles(tables.principals()));
        tasks.add(Statement.Kill.class, new KillQuery(activity, tables));
        ShowLists lists = new ShowLists(tables);
        tasks.add(Statement.ShowTables.class, lists::tables);
        tasks.add(Statement.ShowDatabases.class, lists::databases);
        tasks.add(Statement.ShowColumns.class, lists::columns);
        tasks.add(Statement.ShowOther.class, lists::other);
        tasks.add(Statement.ShowCreate.class, new ShowDefinition(catalog, tables));
        ShowRights rights = new ShowRights(access, catalog, tables);
        tasks.add(ShowAccess.class, rights);
        tasks.add(Statement.CheckGrant.class, rights::check);
        tasks.add(Statement.Describe.class, new DescribeTable(catalog, tables));
        tasks.add(Statement.Exists.class, new TellExistence(catalog, tables));
    }

    /** The order matters: special cases come first, and the DDL log takes what is left. */
    void addChanges(ShardChanges changes, TemporaryTableDdl temporary, ClusterQueueRunner orders) {
        LoggedDdl logged = changes.logged();
        AlterParts parts = changes.parts();
        TargetTables targets = parts.targets();
        tasks.add(Statement.Insert.class, new AfterBacklog<>(orders, logged.inserts()));
        tasks.add(Statement.CheckTable.class, new TableCheck(targets));
        tasks.add(Statement.Kill.class, new KillMutation(targets));
        tasks.add(DdlStatement.class, temporary);
        Population inexact = new Population(catalog, tables, logged.services().server().definers(), logged);
        StatementTask<DdlStatement.CreateMaterializedView> population = exactPopulation.taskOf(logged, inexact);
        tasks.add(DdlStatement.CreateTable.class, new CloneTable(logged, tasks));
        tasks.add(DdlStatement.class, new PartialFill(logged, population));
        tasks.add(DdlStatement.AlterTable.class, new UnstoredColumns(logged, tasks));
        tasks.add(DdlStatement.class, new ShardedDdl(changes, population));
        tasks.add(DdlStatement.class, new SmallTableChange(targets, tables));
        tasks.add(DdlStatement.Optimize.class, new OptimizeTable(targets, tables));
        tasks.add(DdlStatement.Truncate.class, new TruncateTable(targets, tables));
        tasks.add(DdlStatement.DeleteFrom.class, new LightweightDelete(targets, logged.ddl()));
        tasks.add(DdlStatement.AlterTable.class, new AlterIndexes(targets, tables, logged));
        tasks.add(DdlStatement.AlterTable.class, new AlterRows(targets, logged.ddl()));
        AlterTable alter = new AlterTable(targets, parts, logged);
        tasks.add(DdlStatement.AlterTable.class, new ViewComments(logged, alter));
        tasks.add(DdlStatement.AlterTable.class, alter);
        tasks.add(DdlStatement.CreateMaterializedView.class, population);
        tasks.add(DdlStatement.CreateMaterializedView.class, inexact);
        tasks.add(DdlStatement.class, logged);
    }

    void addTableCommands(Merges merges, Retention retention, AsyncInserts asyncInserts, RefreshCommands refreshes,
            LoggedDdl logged) {
        tasks.add(Set.of(SystemAction.STOP_MERGES, SystemAction.START_MERGES),
                new ControlMerges(catalog, merges));
        tasks.add(Set.of(SystemAction.STOP_TTL_MERGES, SystemAction.START_TTL_MERGES),
                new ControlWork(catalog, SystemAction.STOP_TTL_MERGES, retention::setStopped));
        tasks.add(Set.of(SystemAction.STOP_MOVES, SystemAction.START_MOVES),
                new ControlWork(catalog, SystemAction.STOP_MOVES, retention.tiers()::setStopped));
        ControlConsumers consumers = new ControlConsumers(catalog::catalog, tables, ticker);
        tasks.add(RefreshCommands.actions(), refreshes.task(new PermanentPause(logged, consumers)));
        tasks.add(Set.of(SystemAction.SEEK), consumers);
        tasks.add(Set.of(SystemAction.REPLAY_DEAD_LETTERS), new ReplayDeadLetters(tables));
        tasks.add(Set.of(SystemAction.RELOAD_DICTIONARY, SystemAction.RELOAD_DICTIONARIES),
                new ReloadDictionaries(catalog, tables));
        tasks.add(Set.of(SystemAction.FLUSH_ASYNC_INSERT_QUEUE), new FlushAsyncInserts(catalog, asyncInserts));
        tasks.add(Set.of(SystemAction.FLUSH_DISTRIBUTED), new FlushDistributed(catalog));
        tasks.add(Set.of(SystemAction.FLUSH_OUTBOX), new FlushOutbox(catalog, tables));
    }

    void addNodeCommands(ConfigInForce config, NodeSchemas schemas, Replicas replicas, QueryLogViews logViews) {
        tasks.add(Set.of(SystemAction.SYNC_REPLICA), new SyncReplica(catalog, replicas, ticker));
        tasks.add(Set.of(SystemAction.DROP_REPLICA),
                new DropReplica(storage.currentOf(catalog::catalog)::require, storage));
        tasks.add(Set.of(SystemAction.RELOAD_CONFIG, SystemAction.RELOAD_USERS), new ReloadConfig(config));
        tasks.add(Set.of(SystemAction.DROP_FORMAT_SCHEMA_CACHE, SystemAction.DROP_FORMAT_SCHEMA_CACHE_FOR_PROTOBUF,
                SystemAction.CLEAR_FORMAT_SCHEMA_CACHE), (_, call) -> {
                    schemas.dropCache();
                    return call.done();
                });
        tasks.add(Set.of(SystemAction.DROP_FILESYSTEM_CACHE, SystemAction.CLEAR_FILESYSTEM_CACHE), (_, call) -> {
            storage.context().store().coldParts().dropCaches();
            return call.done();
        });
        tasks.add(Set.of(SystemAction.DROP_QUERY_CONDITION_CACHE, SystemAction.CLEAR_QUERY_CONDITION_CACHE),
                (_, call) -> {
                    storage.context().store().dropConditionCaches();
                    return call.done();
                });
        // System tables are made when they are read, so only their views can be waiting for rows.
        tasks.add(Set.of(SystemAction.FLUSH_LOGS), (_, call) -> {
            logViews.flushOrFail();
            return call.done();
        });
    }
}
