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
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.OwnNode;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Task;
import io.millrace.database.activity.Activity;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.feature.OpenNode;
import io.millrace.database.resource.CpuShare;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.resource.QueryThreads;
import io.millrace.database.resource.TemporaryDisk;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.statement.StatementRunner;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.insert.ExactPopulation;
import io.millrace.database.statement.insert.Inserts;
import io.millrace.database.statement.insert.Population;
import io.millrace.database.statement.query.SelectRows;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ReadingClients;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaSearch;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.remote.FragmentService;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.consume.ResetPolicy;
import io.millrace.ingest.memory.SimulatedRecordSources;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.jobs.feature.JobsFeature;
import io.millrace.jobs.runner.JobServices;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Cells;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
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
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The catalog, the tables, the jobs and the statements of one process, wired as {@code TableWiring} does. It has no ON CLUSTER queue. */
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
    private final LiveTables tables;
    private final QueryResources resources;
    private final FeatureRegistry features;
    private @Nullable StatementRunner statements;
    private @Nullable DdlService ddl;
    private long statementCount;
    /** The last catalog whose tables are open. */
    private Catalog followed = Catalog.EMPTY;

    /** Opens no table yet, so it may be repeated after a failure. */
    SqlProcess(World world, NodeProcess process, ReplicaContext node, BlockInserter inserter, NodeCalls calls,
            Ledgers ledgers, SimulatedRecordSources brokers) {
        Map<String, String> macroValues = world.jobWork().macrosOf(process.node());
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
        this.topologies = new Topologies(node.znodes(), node.ticker(),
                new OwnNode(process.node(), node.fence().installationId(), macros.shard(), OptionalInt.empty()),
                new ReplicaSearch(node.znodes(), macros, catalog::catalog));
        CurrentCatalog current = new CurrentCatalog(log, node.fence(), catalog::catalog);
        this.retention = new Retention(node, process.merges(), current);
        SystemTables systemTables = new SystemTables();
        TableServices services = new TableServices(
                new ServerDefaults(this::newContext, ZoneOffset.UTC, FormatSettings.defaults(ZoneOffset.UTC),
                        Path.of("target", "unused")),
                new StorageServices(process.replicas(), inserter,
                        MergeServices.of(process.merges(), world.mergeWork().limits(), Meters.NONE), retention, macros,
                        calls,
                        topologies, position::hasCaughtUp),
                new KafkaServices(new SimulatedSetup(brokers), KafkaTableSettings.SessionDefaults.CLICKHOUSE, 100,
                        ledgers,
                        Meters.NONE));
        Principals principals = new Principals(() -> catalog.catalog().directory(), () -> AccessConfig.NONE,
                position::knowsAllItCan, node.ticker(), node.clock());
        this.features = new FeatureRegistry(systemTables, kept::push, _ -> {});
        this.tables = new LiveTables(services, new LiveTables.Additions(principals, systemTables, Optional::empty,
                () -> features.provided(InsertCopies.class),
                TableEngines.BUILT_IN, new Consumption.DdlState(position::hasCaughtUp, position::appliedIndex)));
        this.resources = new QueryResources(memory, new QueryThreads(CpuShare.ofMachine(Meters.NONE)),
                new TemporaryDisk(Path.of("target", "unused"), 0, 0));
        JobsFeature.register(JobServices.of(tables, current, resources), features);
    }

    private record SimulatedSetup(SimulatedRecordSources brokers) implements KafkaSetup, ReadingClients {
        @Override
        public KafkaSection section() {
            return KafkaSection.EMPTY;
        }

        @Override
        public ReadingClients clients() {
            return this;
        }

        @Override
        public KafkaTableConsumer consumer(KafkaTableConsumer.Identity identity, KafkaTableSettings settings,
                KafkaClientConfig config, BlockSink sink, KafkaTableConsumer.Environment environment) {
            return new KafkaTableConsumer(identity, settings, ResetPolicy.EARLIEST, sink, environment, brokers,
                    brokers);
        }

        @Override
        public HistoryReader historyReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId) {
            return new HistoryReader(settings, brokers.newReader(JobWork.TOPIC), brokers);
        }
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
            features.catalogOpened(changed);
            followed = changed;
        });
        kept.push(lifecycle);
        DdlApplier applier = new DdlApplier(process.node(), log, progress, catalog, stored, lifecycle, position,
                new DdlApplier.Hooks(Runnable::run, _ -> {}, topologies::enter, this::lastDdlIndex), node.threads(),
                node.faults(), node.failpoints());
        ddl = new DdlService(process.node(), log, node.members(), new ClusterLevel(node.znodes()), catalog,
                lifecycle, applier, node.ticker(), node.faults(), node.failpoints());
        node.znodes().addSessionListener(applier::sessionChanged);
        untilDone.accept(() -> lifecycle.start(catalog.catalog()));
        Task thread = node.threads().start("ddl", applier);
        kept.push(() -> {
            applier.stop();
            var _ = thread.join(TIMEOUT);
        });
        untilDone.accept(() -> kept.push(log.watch(applier::wake)));
        Activity activity = Activity.of(() -> config);
        tables.inserts().serveOtherShards();
        new FragmentService(tables.reads(), resources, activity, tables.principals(), () -> config, Optional::empty)
                .serve();
        calls.followDdl(position::appliedIndex);
        untilDone.accept(topologies::enter);
        statements = statements(ddl, activity);
    }

    /** In a node, {@code ClusterQueueRunner} reads the topology here. No ON CLUSTER statement holds the DDL log back in these worlds. */
    private long lastDdlIndex() {
        var _ = topologies.current();
        return Long.MAX_VALUE;
    }

    private StatementRunner statements(DdlService ddl, Activity activity) {
        TableServices services = tables.services();
        AsyncInserts queues = new AsyncInserts(memory, activity.asyncInserts(), Meters.NONE);
        Inserts inserts = new Inserts(catalog, tables, services.server(), services.storage(), ExternalSchemas.NONE,
                queues);
        LoggedDdl logged = new LoggedDdl(catalog, ddl, tables, services, inserts, () -> config, List.of());
        StatementTasks tasks = new StatementTasks();
        tasks.add(Statement.SelectStatement.class, new SelectRows(tables));
        tasks.add(Statement.Insert.class, inserts);
        tasks.add(DdlStatement.CreateMaterializedView.class,
                features.provided(ExactPopulation.class)
                        .orElseThrow()
                        .taskOf(logged, new Population(catalog, tables, services.server().definers(), logged)));
        tasks.add(DdlStatement.class, logged);
        features.opened(new OpenNode(tasks, logged, new StagingLog(ddl, log, node.fence(), node.members(), catalog),
                NodeInfo.of(process.node(), "any", "any", "simulated", 0, Map.of(), Map.of())));
        return new StatementRunner(() -> config, tasks, catalog, tables, services.storage().rescue(), queues, resources,
                activity, AuditTrail.NONE, Meters.NONE);
    }

    /** On a fiber of this process. The columns of a query must be unsigned integers. */
    List<List<Long>> run(String sql) {
        List<List<Long>> answer = new ArrayList<>();
        try (QueryResult result = statements.execute(new QueryRequest(process.process() + "-" + ++statementCount,
                new Session(Catalog.DEFAULT_DATABASE), Principal.NODE,
                new ByteArrayInputStream(sql.getBytes(StandardCharsets.UTF_8)), settings, Map.of()))) {
            if (result instanceof QueryResult.Rows rows) {
                Stream.generate(rows::next)
                        .takeWhile(Objects::nonNull)
                        .forEach(block -> IntStream.range(0, block.rowCount())
                                .forEach(row -> answer.add(block.columns()
                                        .stream()
                                        .map(column -> Cells.integer(Columns.full(column), row, false))
                                        .toList())));
            }
        }
        return answer;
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
