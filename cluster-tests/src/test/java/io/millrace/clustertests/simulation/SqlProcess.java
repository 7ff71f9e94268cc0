package io.millrace.clustertests.simulation;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.ddl.CatalogStore;
import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.ddl.DdlApplier;
import io.millrace.catalog.ddl.DdlPosition;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.ddl.FirstCatalog;
import io.millrace.catalog.ddl.StagingLog;
import io.millrace.catalog.ddl.StoredCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterQueueRunner;
import io.millrace.coordination.shard.OwnNode;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.activity.Activity;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.feature.OpenNode;
import io.millrace.database.refresh.IncrementalRounds;
import io.millrace.database.refresh.Refreshes;
import io.millrace.database.resource.CpuShare;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.resource.QueryThreads;
import io.millrace.database.resource.TemporaryDisk;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.statement.StatementRunner;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.alter.AlterParts;
import io.millrace.database.statement.alter.AlterRows;
import io.millrace.database.statement.alter.AlterTable;
import io.millrace.database.statement.alter.LightweightDelete;
import io.millrace.database.statement.alter.OptimizeTable;
import io.millrace.database.statement.alter.PartitionMoves;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.alter.TargetTables;
import io.millrace.database.statement.alter.TruncateTable;
import io.millrace.database.statement.define.CloneTable;
import io.millrace.database.statement.define.ExactPopulation;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.define.UnstoredColumns;
import io.millrace.database.statement.define.UnusedUuids;
import io.millrace.database.statement.define.ViewComments;
import io.millrace.database.statement.define.WeakOutputHook;
import io.millrace.database.statement.insert.Inserts;
import io.millrace.database.statement.insert.Population;
import io.millrace.database.statement.oncluster.AfterBacklog;
import io.millrace.database.statement.oncluster.AllNodes;
import io.millrace.database.statement.oncluster.AllShards;
import io.millrace.database.statement.oncluster.OnClusterExecution;
import io.millrace.database.statement.oncluster.PartialFill;
import io.millrace.database.statement.oncluster.ShardedDdl;
import io.millrace.database.statement.query.OwnShardNotice;
import io.millrace.database.statement.query.SelectRows;
import io.millrace.database.statement.system.ControlConsumers;
import io.millrace.database.statement.system.DropReplica;
import io.millrace.database.statement.system.FlushOutbox;
import io.millrace.database.statement.system.ReplayDeadLetters;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.ReusedUuids;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.AwayShards;
import io.millrace.database.table.distributed.ReplicaSearch;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.remote.FragmentService;
import io.millrace.database.table.ttl.Retention;
import io.millrace.incremental.feature.IncrementalFeature;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.jobs.feature.JobsFeature;
import io.millrace.jobs.runner.JobServices;
import io.millrace.rebalance.feature.RebalanceFeature;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.partition.Partitions;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.LogMaintenance;
import io.millrace.storage.replica.MaintenanceLimits;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.number.NumberType;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog, the tables, the jobs, the rebalance and the statements of one process, wired as {@code TableWiring} and
 * {@code NodeStatements} do.
 */
final class SqlProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeProcess process;
    private final ReplicaContext node;
    private final NodeCalls calls;
    private final SettingValues settings;
    private final DatabaseConfig config;
    private final Deque<AutoCloseable> kept = new ArrayDeque<>();
    private final MemoryBudget memory = new MemoryBudget(1 << 30);
    private final DdlLog log;
    private final DdlProgress progress;
    private final CatalogStore stored;
    private final CatalogHolder catalog;
    private final DdlPosition position;
    private final Topologies topologies;
    private final Retention retention;
    private final ClusterQueueRunner orders;
    private final LiveTables tables;
    private final QueryResources resources;
    private final FeatureRegistry features;
    /** Only in a world of views. Their loops would give the seeds of the other worlds other runs. */
    private final Optional<Refreshes> refreshes;
    private @Nullable StatementRunner statements;
    private @Nullable DdlService ddl;
    private long statementCount;
    /** The last catalog whose tables are open. */
    private Catalog followed = Catalog.EMPTY;

    /** Opens no table yet, so it may be repeated after a failure. */
    SqlProcess(World world, NodeProcess process, Map<String, String> macroValues, ReplicaContext node,
            BlockInserter inserter, NodeCalls calls, Ledgers ledgers, SimulatedSetup brokers) {
        Macros macros = new Macros(macroValues);
        this.process = process;
        this.node = node;
        this.calls = calls;
        this.settings = world.jobWork().settings();
        this.config = new DatabaseConfig(process.node(), ZoneOffset.UTC, macroValues, TIMEOUT, settings, Map.of());
        this.log = new DdlLog(node.znodes(), node.fence());
        this.progress = new DdlProgress(node.znodes(), node.fence());
        this.stored = new StoredCatalog(node.store().space("catalog"));
        this.catalog = new CatalogHolder(
                FirstCatalog.load(stored, log, new DdlSnapshots(node.znodes(), node.fence()), progress));
        this.position = new DdlPosition(catalog.catalog().ddlIndex());
        process.replicas()
                .findLaterTablesBy(
                        new ReusedUuids(node.znodes(), log, () -> catalog.catalog().ddlIndex())::isOfLaterTable);
        this.topologies = new Topologies(node.znodes(), node.ticker(),
                new OwnNode(process.node(), node.fence().installationId(), macros.shard(),
                        world.viewWork().weightOf(macros.shard())),
                new ReplicaSearch(node.znodes(), macros, catalog::catalog));
        CurrentCatalog current = new CurrentCatalog(log, node.fence(), catalog::catalog);
        this.retention = new Retention(node, process.merges(), current);
        SystemTables systemTables = new SystemTables();
        this.orders = new ClusterQueueRunner(new ClusterQueue(node.znodes(), node.fence()), macros.shard(), topologies,
                node.threads(), node.loops(), node.failpoints(), node.faults());
        TableServices services = new TableServices(
                new ServerDefaults(this::newContext, ZoneOffset.UTC, FormatSettings.defaults(ZoneOffset.UTC),
                        Path.of("target", "unused")),
                new StorageServices(process.replicas(), inserter,
                        MergeServices.of(process.merges(), world.mergeWork().limits(), Meters.NONE), retention, macros,
                        calls,
                        topologies, position::hasCaughtUp, orders::newBacklogGuard),
                new KafkaServices(brokers, KafkaTableSettings.SessionDefaults.CLICKHOUSE, 100,
                        ledgers,
                        Meters.NONE));
        Principals principals = new Principals(() -> catalog.catalog().directory(), () -> AccessConfig.NONE,
                position::knowsAllItCan, node.ticker(), node.clock());
        this.features = new FeatureRegistry(systemTables, kept::push, _ -> {});
        this.tables = new LiveTables(services, new LiveTables.Additions(principals, systemTables, Optional::empty,
                () -> features.provided(InsertCopies.class),
                TableEngines.BUILT_IN,
                new Consumption.DdlState(() -> position.hasCaughtUp() && orders.backlog().isEmpty(),
                        position::appliedIndex)));
        this.resources = new QueryResources(memory, new QueryThreads(CpuShare.ofMachine(Meters.NONE)),
                new TemporaryDisk(Path.of("target", "unused"), 0, 0));
        JobsFeature.register(JobServices.of(tables, current, resources), features);
        features.addDdlHook(new WeakOutputHook());
        RebalanceFeature.register(tables, catalog::catalog, resources, Meters.NONE, features);
        this.refreshes = world.plan().hasViews() ? Optional.of(registerViews(current)) : Optional.empty();
    }

    private Refreshes registerViews(CurrentCatalog current) {
        Refreshes made = new Refreshes(tables, tables.services(), current, resources, Meters.NONE,
                () -> features.provided(IncrementalRounds.class));
        IncrementalFeature.register(tables, current, resources, made::statuses, features);
        return made;
    }

    private QueryContext newContext() {
        return QueryContext.builder(Principal.NODE)
                .now(node.clock().instant())
                .serverZone(ZoneOffset.UTC)
                .currentDatabase(Catalog.DEFAULT_DATABASE)
                .settings(settings)
                .macros(config.macros())
                .build();
    }

    /** @param untilDone repeats a step while it cannot be done */
    void open(Consumer<Runnable> untilDone) {
        TableLifecycle lifecycle = new TableLifecycle(tables, changed -> {
            topologies.tablesChanged();
            refreshes.ifPresent(views -> views.follow(changed));
            features.catalogOpened(changed);
            followed = changed;
        });
        kept.push(lifecycle);
        refreshes.ifPresent(kept::push);
        DdlApplier applier = new DdlApplier(process.node(), log, progress, catalog, stored, lifecycle, position,
                new DdlApplier.Hooks(Runnable::run, _ -> {}, topologies::enter, orders::lastDdlIndex), node.threads(),
                node.faults(), node.failpoints());
        ddl = new DdlService(process.node(), log, node.members(), new ClusterLevel(node.znodes()), catalog,
                lifecycle, applier, node.ticker(), node.clock(), node.threads()::newUuid, node.faults(),
                node.failpoints());
        node.znodes().addSessionListener(applier::sessionChanged);
        untilDone.accept(orders::lookForBacklog);
        calls.addGate(service -> FragmentService.NAMES.contains(service) ? Optional.empty() : orders.backlog());
        untilDone.accept(() -> lifecycle.start(catalog.catalog()));
        Task thread = node.threads().start("ddl", applier);
        kept.push(() -> {
            applier.stop();
            var _ = thread.join(TIMEOUT);
        });
        untilDone.accept(() -> kept.push(log.watch(applier::wake)));
        Activity activity = Activity.of(() -> config);
        tables.inserts().serveOtherShards();
        new FragmentService(tables.reads(), resources, activity, tables.principals(), () -> config, orders::backlog)
                .serve();
        calls.followDdl(position::appliedIndex);
        kept.push(retention);
        retention.start();
        statements = statements(ddl, applier, activity);
        AllNodes.serve(calls, statements);
        // A node takes statements once it has tried for a while to catch up.
        Deadline deadline = Deadline.after(node.ticker(), TIMEOUT);
        untilDone.accept(() -> orders.awaitBacklog(TIMEOUT, () -> true));
        var _ = Retry.every(Duration.ofMillis(20)).await(deadline, position::hasCaughtUp, () -> {});
        untilDone.accept(topologies::enter);
    }

    LogMaintenance newMaintenance(MaintenanceLimits limits) {
        return new LogMaintenance(process.replicas(), node, new Leases(node.znodes(), node.ephemerals()),
                tables.services().storage().macros().shard(), limits, position::hasCaughtUp, () -> {
                    refreshes.ifPresent(Refreshes::sweep);
                    orders.sweep(shard -> !position.hasCaughtUp()
                            || new AwayShards(tables.services().storage(), catalog()).hasRows(shard));
                });
    }

    private StatementRunner statements(DdlService ddl, DdlApplier applier, Activity activity) {
        TableServices services = tables.services();
        StorageServices storage = services.storage();
        AsyncInserts queues = new AsyncInserts(memory, activity.asyncInserts(), Meters.NONE);
        Inserts inserts = new Inserts(catalog, tables, services.server(), storage, ExternalSchemas.NONE, queues);
        LoggedDdl logged = new LoggedDdl(catalog, ddl, tables, services, inserts, () -> config, features.ddlHooks());
        TargetTables targets = new TargetTables(tables, storage, retention.catalog());
        ShardChanges changes = new ShardChanges(
                new AlterParts(targets, tables, retention, new PartitionMoves(targets, new Partitions(node), services)),
                logged);
        kept.push(orders);
        orders.start(new OnClusterExecution(changes, resources, position::appliedIndex), applier::wake);
        StatementTasks tasks = tasks(changes);
        features.opened(new OpenNode(tasks, logged, new StagingLog(ddl, log, node.fence(), node.members(), catalog),
                NodeInfo.of(process.node(), "any", "any", "simulated", 0, Map.of(), Map.of())));
        return new StatementRunner(() -> config, tasks, catalog, tables, services.storage().rescue(), queues, resources,
                activity, AuditTrail.NONE, Meters.NONE);
    }

    /** In the order of {@code NodeStatements}, which matters: the DDL log takes what no earlier task has. */
    private StatementTasks tasks(ShardChanges changes) {
        LoggedDdl logged = changes.logged();
        TargetTables targets = changes.parts().targets();
        StorageServices storage = tables.services().storage();
        StatementTasks tasks = new StatementTasks();
        tasks.add(DdlStatement.CreateTableOrView.class,
                new UnusedUuids(tasks, catalog::catalog, node.znodes(), node.fence()));
        tasks.add(Statement.class, new AllNodes(logged, tasks));
        tasks.add(Statement.class, new AllShards(changes));
        tasks.add(Statement.SelectStatement.class,
                new OwnShardNotice(new SelectRows(tables), topologies, catalog::catalog));
        tasks.add(Statement.Insert.class, new AfterBacklog<>(orders, logged.inserts()));
        Population inexact = new Population(catalog, tables, tables.services().server().definers(), logged);
        StatementTask<DdlStatement.CreateMaterializedView> population = features.provided(ExactPopulation.class)
                .orElseThrow()
                .taskOf(logged, inexact);
        tasks.add(DdlStatement.CreateTable.class, new CloneTable(logged, tasks));
        tasks.add(DdlStatement.class, new PartialFill(logged, population));
        tasks.add(DdlStatement.AlterTable.class, new UnstoredColumns(logged, tasks));
        tasks.add(DdlStatement.class, new ShardedDdl(changes, population));
        tasks.add(DdlStatement.Optimize.class, new OptimizeTable(targets, tables));
        tasks.add(DdlStatement.Truncate.class, new TruncateTable(targets, tables));
        tasks.add(DdlStatement.DeleteFrom.class, new LightweightDelete(targets, logged.ddl()));
        tasks.add(DdlStatement.AlterTable.class, new AlterRows(targets, logged.ddl()));
        AlterTable alter = new AlterTable(targets, changes.parts(), logged);
        tasks.add(DdlStatement.AlterTable.class, new ViewComments(logged, alter));
        tasks.add(DdlStatement.AlterTable.class, alter);
        tasks.add(DdlStatement.CreateMaterializedView.class, population);
        tasks.add(DdlStatement.CreateMaterializedView.class, inexact);
        tasks.add(DdlStatement.class, logged);
        tasks.add(Set.of(SystemAction.SEEK), new ControlConsumers(catalog::catalog, tables, node.ticker()));
        tasks.add(Set.of(SystemAction.REPLAY_DEAD_LETTERS), new ReplayDeadLetters(tables));
        tasks.add(Set.of(SystemAction.FLUSH_OUTBOX), new FlushOutbox(catalog, tables));
        tasks.add(Set.of(SystemAction.DROP_REPLICA),
                new DropReplica(storage.currentOf(catalog::catalog)::require, storage));
        return tasks;
    }

    /** On a fiber of this process. The answer has the columns that are whole numbers, which must not be negative. */
    SqlAnswer run(String sql) {
        List<List<Long>> answer = new ArrayList<>();
        List<QueryContext> started = new ArrayList<>();
        ClientLink client = new ClientLink() {
            @Override
            public void started(QueryContext context) {
                started.add(context);
            }
        };
        try (QueryResult result = statements.execute(new QueryRequest(process.process() + "-" + ++statementCount,
                new Session(Catalog.DEFAULT_DATABASE), Principal.NODE,
                new ByteArrayInputStream(sql.getBytes(StandardCharsets.UTF_8)), settings, Map.of(), client))) {
            if (result instanceof QueryResult.Rows rows) {
                Stream.generate(rows::next).takeWhile(Objects::nonNull).forEach(block -> addNumbers(block, answer));
            }
        }
        return SqlAnswer.ok(answer, started.stream().flatMap(context -> context.usage().notices().stream()).toList());
    }

    private static void addNumbers(Block block, List<List<Long>> answer) {
        List<Column> numbers = IntStream.range(0, block.columns().size())
                .filter(i -> block.schema().fields().get(i).type() instanceof NumberType)
                .mapToObj(i -> Columns.full(block.columns().get(i)))
                .toList();
        IntStream.range(0, block.rowCount())
                .forEach(row -> answer.add(numbers.stream().map(column -> Cells.integer(column, row, false)).toList()));
    }

    /** Whether queries on this node no longer count the target of this view as incomplete. */
    boolean hasFilled(String view) {
        return followed.entry(QualifiedName.of(Catalog.DEFAULT_DATABASE, view))
                .filter(each -> !each.isFilling())
                .isPresent();
    }

    /** In a node, a chore does this when UNDROP can no longer bring them back. Until then they keep their uncommitted parts too. */
    void freeDroppedTables() {
        var _ = node.threads().start("free", () -> ddl.freeExpired(Instant.ofEpochMilli(Long.MAX_VALUE)));
    }

    Catalog catalog() {
        return catalog.catalog();
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable each : kept) {
            each.close();
        }
    }
}
