package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.ddl.DdlTruncation;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.member.RetiredLevels;
import io.millrace.coordination.rescue.RescueMode;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.MeasuredZnodes;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.coordination.zookeeper.ZooKeeperInspector;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.MeterHistory;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.ddl.CatalogSnapshot;
import io.millrace.database.ddl.CurrentCatalog;
import io.millrace.database.ddl.DdlApplier;
import io.millrace.database.ddl.DdlService;
import io.millrace.database.ddl.FirstCatalog;
import io.millrace.database.gauge.KafkaGauges;
import io.millrace.database.gauge.MergeMeters;
import io.millrace.database.gauge.TableGauges;
import io.millrace.database.meter.MeterList;
import io.millrace.database.readahead.SpareThreads;
import io.millrace.database.refresh.Refreshes;
import io.millrace.database.statement.MergeStatements;
import io.millrace.database.statement.PartitionStatements;
import io.millrace.database.statement.ReplicaDrops;
import io.millrace.database.statement.RetentionStatements;
import io.millrace.database.statement.StatementRunner;
import io.millrace.database.system.ShardWarnings;
import io.millrace.database.system.StorageFacts;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardCheck;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.failpoint.StartFailpoints;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.server.initial.FirstStart;
import io.millrace.server.initial.InitialStatement;
import io.millrace.server.login.Authentication;
import io.millrace.server.rpc.AdminServer;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.storage.background.MergeLimits;
import io.millrace.storage.background.Merges;
import io.millrace.storage.partition.Partitions;
import io.millrace.storage.recovery.Recovery;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.Chores;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaMeters;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.Scrub;
import io.millrace.storage.replica.ScrubLimits;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.text.FormatSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 3 to 5 of the start. Used once, by the thread {@code startup}. */
final class NodeParts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);
    /** For all tables to be opened that a new node finds in the log, and for their logs. */
    private static final Duration LEARNING_PATIENCE = Duration.ofMinutes(5);
    private static final Duration LEARNING_PAUSE = Duration.ofSeconds(1);
    private static final Duration VISIBLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final ConfigInForce inForce;
    private final Authentication authentication;
    private final NodeCertificates certificates;
    /** As at the start. */
    private final NodeConfig config;
    private final PartStore store;
    private final String installationId;
    private final String instanceId;
    private final String zooKeeperServers;
    private final Map<String, Integer> httpPorts;
    private final AwaitedQueries queries;
    private final ProcessEnd end;
    private final Optional<ArmedFailpoints> armed;
    private final Failpoints failpoints;
    private final MeterList meters;
    private final NodeSchemas schemas;
    private final Ticker ticker = Ticker.SYSTEM;
    /** Of the default profile, for what belongs to no session. Follows the configuration. */
    private volatile SettingValues serverSettings;

    NodeParts(ConfigInForce inForce, Authentication authentication, NodeCertificates certificates, PartStore store,
            String installationId, String instanceId, String zooKeeperServers, Map<String, Integer> httpPorts,
            AwaitedQueries queries, ProcessEnd end, Optional<ArmedFailpoints> armed, MeterList meters,
            NodeSchemas schemas) {
        this.inForce = inForce;
        this.authentication = authentication;
        this.certificates = certificates;
        this.config = inForce.get();
        this.serverSettings = serverSettings(config);
        this.store = store;
        this.installationId = installationId;
        this.instanceId = instanceId;
        this.zooKeeperServers = zooKeeperServers;
        this.httpPorts = Map.copyOf(httpPorts);
        this.queries = queries;
        this.end = end;
        this.armed = armed;
        this.meters = meters;
        this.schemas = schemas;
        this.failpoints = armed.<Failpoints> map(f -> f).orElse(Failpoints.NONE);
    }

    /**
     * @param initial for the cluster's first start
     * @param keep    takes over each piece as it is started
     */
    void start(List<InitialStatement> initial, BooleanSupplier isStopping, Consumer<AutoCloseable> keep) {
        try {
            startPieces(initial, isStopping, keep);
        } catch (RuntimeException | Error e) {
            if (isStopping.getAsBoolean()) {
                return;
            }
            switch (e) {
                case ConfigException wrong -> end.cannotRun(String.valueOf(wrong.getMessage()));
                case CorruptionException damaged -> end.cannotRun(String.valueOf(damaged.getMessage()));
                default -> end.fault("starting", e);
            }
        }
    }

    private void startPieces(List<InitialStatement> initial, BooleanSupplier isStopping, Consumer<AutoCloseable> keep) {
        PatientStart patient = new PatientStart(ticker, isStopping, queries::waitingFor);
        String unreachable = "ZooKeeper at " + zooKeeperServers + " cannot be used yet";
        // step 3
        queries.waitingFor("there is no connection to ZooKeeper at " + zooKeeperServers + " yet");
        RescueMode rescue = new RescueMode();
        rescue.whenEntered(() -> rescue.message().ifPresent(queries.readiness()::inRescueMode));
        ZooKeeperConfig connection = ZooKeeperConnection.of(config, zooKeeperServers, OPERATION_TIMEOUT);
        CuratorZnodes session = CuratorZnodes.connect(connection, ticker,
                () -> isStopping.getAsBoolean() || Allowance.isCurrentOver(), rescue);
        ZooKeeperInspector inspector = new ZooKeeperInspector(session, zooKeeperServers, InstantSource.system());
        Znodes znodes = new MeasuredZnodes(session, ticker, InstantSource.system(), meters);
        keep.accept(znodes);
        WriterFence fence = new WriterFence(znodes, ticker, config.nodeName(), installationId, instanceId, failpoints,
                rescue);
        Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofSeconds(1), Threads.PLATFORM);
        Members members = new Members(znodes, ephemerals);
        StoredCatalog stored = new StoredCatalog(store.space("catalog"));
        Catalog onDisk = stored.load().orElse(Catalog.EMPTY);
        ClusterMemory known = new ClusterMemory(store.space(ClusterMemory.SPACE));
        ClusterCheck check = new ClusterCheck(znodes, fence, known, onDisk, new Macros(config.macros()),
                (config.zooKeeper() == null ? "the embedded ZooKeeper" : "ZooKeeper at " + zooKeeperServers)
                        + " (root " + connection.basePath() + ")");
        session.checkConnectionsWith(check);
        failpoints.reach(StartFailpoints.BEFORE_FENCE);
        var _ = patient.unlessRescued(rescue, unreachable, () -> {
            RetiredLevels.lockOut(znodes, installationId);
            fence.raise(OPERATION_TIMEOUT);
            return fence;
        });
        failpoints.reach(StartFailpoints.AFTER_FENCE);
        ephemerals.start();
        keep.accept(ephemerals);
        // In rescue mode the node belongs to no cluster, and exchanges parts with nobody.
        String clusterId = patient.unlessRescued(rescue, unreachable, () -> check.join(members))
                .orElseGet(() -> UUID.randomUUID().toString());
        // step 4
        TransferClient client = new TransferClient(clusterId, CONNECT_TIMEOUT, STALL_TIMEOUT,
                TransferPorts.guard(inForce, certificates));
        Committer committer = new Committer(znodes, fence, OPERATION_TIMEOUT, failpoints);
        ReplicaContext context = new ReplicaContext(store, znodes, fence, committer, ephemerals, members, client,
                ticker, Threads.PLATFORM, InstantSource.system(), TableStorage.randomPartIds(),
                failpoints, end, new ReplicaMeters(meters));
        Replicas replicas = new Replicas(context);
        keep.accept(replicas);
        TransferPorts transfer = TransferPorts.open(inForce, certificates, clusterId, replicas.source());
        keep.accept(transfer);
        transfer.showIn(meters);
        Ledgers ledgers = new Ledgers(znodes, ticker, OPERATION_TIMEOUT, () -> UUID.randomUUID().toString());
        MemoryBudget memory = MemoryBudget.ofHeap();
        IngestBudget ingestMemory = IngestBudget.ofHeap(memory).shownIn(meters);
        MergeLimits mergeLimits = config.merges().limits();
        Merges merges = new Merges(context, mergeLimits, memory);
        keep.accept(merges);
        MergeMeters.showIn(meters, merges);
        DdlLog log = new DdlLog(znodes, fence);
        DdlProgress progress = new DdlProgress(znodes, fence);
        CatalogHolder catalog = new CatalogHolder(patient.unlessRescued(rescue, unreachable,
                () -> FirstCatalog.load(stored, log, new DdlSnapshots(znodes, fence), progress)).orElse(onDisk));
        check.follow(catalog::catalog, replicas::all);
        CurrentCatalog current = new CurrentCatalog(log, fence, catalog::catalog);
        Retention retention = new Retention(context, merges, current);
        KafkaSetup kafka = new NodeKafkaSetup(inForce, catalog::catalog, ingestMemory);
        LiveTables tables = tables(kafka, context, replicas, ledgers,
                MergeServices.of(merges, mergeLimits, meters).withDefaults(config.merges().tableDefaults()),
                retention);
        Refreshes refreshes = new Refreshes(tables, current, memory);
        ShardWatch shards = new ShardWatch(
                () -> ShardWarnings.of(catalog.catalog(), ShardCheck.shardsOf(tables.shards().currentNodes())));
        tables.onChange(changed -> {
            refreshes.follow(changed);
            shards.wake();
        });
        RunningNode running = new RunningNode(inForce, catalog, tables, replicas, members, refreshes);
        Activity activity = Activity.of(() -> inForce.get().database());
        MeterHistory history = new MeterHistory(meters);
        tables.systemTables(new SystemTables(running, meters,
                new StorageFacts(store, merges.history(), inspector, serverContexts()), ticker, tables::collections,
                activity, history));
        KafkaGauges.showIn(meters, running, InstantSource.system());
        TableGauges.showIn(meters, running, ticker);
        AdminServer admin = AdminServer.start(config.listenHost(), config.rpcPort(),
                new RunningNodeAdmin(running, ledgers, ticker), authentication, certificates.rpc(config), armed);
        keep.accept(admin);
        admin.followReadiness(() -> queries.readiness().missing().isEmpty());
        Map<String, String> addresses = new HashMap<>(transfer.addresses());
        httpPorts.forEach((scheme, port) -> addresses.put(scheme, address(port)));
        addresses.put("rpc", address(admin.port()));
        NodeInfo self = NodeInfo.of(config.nodeName(), installationId, instanceId, ServerVersion.build(),
                System.currentTimeMillis(), addresses, config.macros());
        patient.unlessRescued(rescue, unreachable, () -> members.register(self)).ifPresent(keep);
        failpoints.reach(StartFailpoints.AFTER_REGISTRATION);
        // step 5
        queries.waitingFor("the tables are being opened");
        keep.accept(tables);
        keep.accept(refreshes);
        keep.accept(shards);
        DdlApplier applier = new DdlApplier(config.nodeName(), log, progress, catalog, stored, tables, end, failpoints);
        AsyncInserts asyncInserts = new AsyncInserts(memory,
                activity.asyncInserts(), meters);
        applier.runChangesIn(asyncInserts::change);
        applier.afterEachBatch(
                last -> known.remember(new ClusterMemory.KnownStatement(last.index(), last.statement().token())));
        applier.atEndOfLog(check::judgeTables);
        rescue.whenEntered(applier::configurationChanged); // stops the consumers
        znodes.addSessionListener(applier::sessionChanged);
        tables.consumption().holdBlocksUnless(applier::hasCaughtUp);
        // The disk may be full, and opening puts right what the last run has left.
        patient.untilDone("the tables cannot be opened yet", () -> {
            tables.start(catalog.catalog());
            return tables;
        });

        Thread ddl = Thread.ofPlatform().daemon().name("ddl").start(applier);
        inForce.follow(_ -> applier::configurationChanged);
        keep.accept(() -> {
            applier.stop();
            ddl.join(Duration.ofSeconds(15));
        });
        patient.unlessRescued(rescue, unreachable, () -> log.watch(applier::wake)).ifPresent(keep);
        patient.unlessRescued(rescue, unreachable, () -> members.watch(shards::wake)).ifPresent(keep);
        DdlService ddlService = new DdlService(config.nodeName(), log, members, new ClusterLevel(znodes), catalog,
                tables, applier, ticker,
                end,
                failpoints);
        DdlTruncation truncation = new DdlTruncation(znodes, fence, config.test().chores().keptEntries());
        patient.unlessRescued(rescue, unreachable,
                () -> new Chores(replicas, context, new Leases(znodes, ephemerals),
                        config.macros().getOrDefault("shard", ""), config.test().chores(),
                        () -> {
                            ddlService.freeExpired(Instant.now());
                            truncation.run(() -> CatalogSnapshot.of(catalog.catalog()));
                            refreshes.sweep();
                        }))
                .ifPresent(keep);
        keep.accept(new Scrub(replicas, context, ScrubLimits.DEFAULT));
        keep.accept(new Recovery(context, replicas, merges, tables.replay(), mergeLimits.repairAfter(), meters));
        keep.accept(retention);
        retention.start();
        keep.accept(history.start());
        keep.accept(asyncInserts);

        failpoints.reach(StartFailpoints.AFTER_TABLES);
        MergeStatements mergeStatements = new MergeStatements(catalog, tables, merges);
        RetentionStatements retentionStatements = new RetentionStatements(tables, merges, retention,
                new PartitionStatements(tables, merges, new Partitions(context), serverContexts()), ticker);
        StatementRunner statements = new StatementRunner(() -> inForce.get().database(), catalog, ddlService, tables,
                new NodeCommands(inForce, schemas, catalog, replicas, mergeStatements, retentionStatements,
                        new ReplicaDrops(catalog::catalog, replicas, new Macros(config.macros()), znodes), tables,
                        refreshes.commands(), ticker),
                mergeStatements, retentionStatements, memory, SpareThreads.ofMachine(), meters, schemas, activity,
                asyncInserts);
        FirstStart first = new FirstStart(config.nodeName(), znodes, new Leases(znodes, ephemerals), log,
                () -> catalog.catalog().ddlIndex(), statements);
        var _ = patient.unlessRescued(rescue, "the initial statements are running", () -> {
            first.run(initial);
            return first;
        });
        // A new or emptied node knows of no table yet, and would answer that there is nothing.
        BooleanSupplier isInVain = () -> isStopping.getAsBoolean() || rescue.isOn();
        BooleanSupplier learn = () -> queries.readiness()
                .learn(log, catalog, replicas, Deadline.after(ticker, LEARNING_PATIENCE), isInVain);
        serve(statements, learn, isInVain);
    }

    /** Takes statements after the first try to learn what the cluster has, whatever came of it: one of them may be the cure. */
    private void serve(StatementRunner statements, BooleanSupplier learn, BooleanSupplier isInVain) {
        boolean isLearned = learn.getAsBoolean();
        queries.ready(statements);
        if (!isLearned && !isInVain.getAsBoolean()) {
            LOG.warn("Taking statements, but not ready: {}", queries.readiness().waitingFor());
        }
        while (!isLearned && !isInVain.getAsBoolean() && Deadline.after(ticker, LEARNING_PAUSE).sleep(LEARNING_PAUSE)) {
            isLearned = learn.getAsBoolean();
        }
        if (isLearned) {
            LOG.info("Ready");
        }
    }

    private LiveTables tables(KafkaSetup kafka, ReplicaContext context, Replicas replicas, Ledgers ledgers,
            MergeServices merging,
            Retention retention) {
        TableServices services = new TableServices(config.nodeName(), instanceId, config.userFilesPath(), replicas,
                new BlockInserter(context, VISIBLE_TIMEOUT), new Macros(config.macros()), ledgers,
                FormatSettings.defaults(config.zone()).withSchemas(schemas),
                kafka, kafkaDefaults(),
                config.profile().get(QuerySettings.MAX_PARTITIONS_PER_INSERT_BLOCK), config.zone(), serverContexts(),
                ticker, failpoints, meters,
                merging, retention);
        return new LiveTables(services);
    }

    private String address(int port) {
        return config.advertisedHost() + ":" + port;
    }

    private KafkaTableSettings.SessionDefaults kafkaDefaults() {
        SettingValues profile = config.profile();
        return new KafkaTableSettings.SessionDefaults(profile.get(QuerySettings.KAFKA_DISABLE_NUM_CONSUMERS_LIMIT),
                profile.get(QuerySettings.STREAM_FLUSH_INTERVAL_MS), profile.get(QuerySettings.STREAM_POLL_TIMEOUT_MS),
                profile.get(QuerySettings.MAX_INSERT_BLOCK_SIZE), profile.get(QuerySettings.MAX_BLOCK_SIZE).intValue());
    }

    /** Surroundings of views, defaults and keys, which belong to no session. */
    private Supplier<QueryContext> serverContexts() {
        inForce.follow(next -> () -> serverSettings = serverSettings(next));
        Instant startedAt = Instant.now();
        return () -> QueryContext.builder()
                .now(Instant.now())
                .serverZone(config.zone())
                .currentDatabase(Catalog.DEFAULT_DATABASE)
                .hostName(config.nodeName())
                .uptimeSeconds(Duration.between(startedAt, Instant.now()).toSeconds())
                .settings(serverSettings)
                .macros(config.macros())
                .build();
    }

    private static SettingValues serverSettings(NodeConfig config) {
        // Limits are for statements: nothing of a block from Kafka may be left out, or keep it from being inserted.
        return config.profile().without(SizeLimit::isSetting);
    }
}
