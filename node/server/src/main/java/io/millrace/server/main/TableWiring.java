package io.millrace.server.main;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.ddl.CatalogSnapshot;
import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.ddl.DdlApplier;
import io.millrace.catalog.ddl.DdlPosition;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.ddl.FirstCatalog;
import io.millrace.catalog.ddl.StagingLog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlSnapshots;
import io.millrace.coordination.ddl.DdlTruncation;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterQueueRunner;
import io.millrace.coordination.shard.OwnNode;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.MeterHistory;
import io.millrace.database.cut.ClusterCuts;
import io.millrace.database.cut.Cuts;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.file.NodeFiles;
import io.millrace.database.gauge.KafkaGauges;
import io.millrace.database.gauge.TableGauges;
import io.millrace.database.gauge.TierGauges;
import io.millrace.database.meter.MeterList;
import io.millrace.database.refresh.IncrementalRounds;
import io.millrace.database.refresh.Refreshes;
import io.millrace.database.resource.CpuShare;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.resource.QueryThreads;
import io.millrace.database.resource.TemporaryDisk;
import io.millrace.database.statement.define.WeakOutputHook;
import io.millrace.database.statement.insert.QueryLogViews;
import io.millrace.database.system.AccessListing;
import io.millrace.database.system.AccessTables;
import io.millrace.database.system.AuditTables;
import io.millrace.database.system.BackgroundTaskTable;
import io.millrace.database.system.LimitTables;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.system.StorageFacts;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.KeyExpiry;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.ReusedUuids;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.WeakOutputs;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.AwayShards;
import io.millrace.database.table.distributed.ReplicaSearch;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.SweptCatalog;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.owner.PresentOwners;
import io.millrace.database.table.owner.RevealingViews;
import io.millrace.database.table.remote.FragmentService;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.server.config.ListedUsers;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.server.health.ShardWatch;
import io.millrace.server.identity.ClusterMemory;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.TopicTables;
import io.millrace.storage.cut.NodeCuts;
import io.millrace.storage.partrepair.LostPartRepair;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.LogMaintenance;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.Scrub;
import io.millrace.storage.replica.ScrubLimits;
import io.millrace.storage.store.PendingParts;
import io.millrace.storage.sweep.Sweeps;
import io.millrace.storage.tier.Tiers;
import io.millrace.values.text.FormatSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The catalog and the tables: made in step 4 of the start, opened in step 5. Used by the thread {@code startup}. */
final class TableWiring {
    private static final Duration VISIBLE_TIMEOUT = Duration.ofSeconds(10);

    final DdlLog log;
    final CatalogHolder catalog;
    final Topologies topologies;
    final Retention retention;
    final LiveTables live;
    final TableLifecycle lifecycle;
    final QueryResources resources;
    final Refreshes refreshes;
    final TableServices services;
    final DdlPosition position;
    final ClusterQueueRunner orders;
    final RunningNode running;
    final Activity activity;
    final QueryLogViews logViews;
    final AccessListing listing;
    final FeatureRegistry registry;
    private final Startup start;
    private final NodeConfig config;
    private final ClusterWiring cluster;
    private final StorageWiring storage;
    private final Macros macros;
    private final DdlProgress progress;
    private final ShardWatch shards;
    private final Sweeps sweeps;
    private final MeterHistory history;
    /** Of the default profile, for what belongs to no session. Follows the configuration. */
    private volatile SettingValues serverSettings;
    /** Follows the configuration too. */
    private volatile AccessConfig access;
    private volatile boolean isOpen;

    /** What statements need, and what exists only when the tables are open. */
    record Opened(DdlService ddl, DdlApplier applier, AsyncInserts asyncInserts, StagingLog staging) {}

    /** Loads the catalog, and opens no table yet. */
    TableWiring(Startup start, ClusterWiring cluster, StorageWiring storage, NodeSchemas schemas,
            List<Feature> features) {
        this.start = start;
        this.config = start.config();
        this.cluster = cluster;
        this.storage = storage;
        this.macros = new Macros(config.macros());
        storage.calls().addGate(_ -> isOpen ? Optional.empty() : Optional.of("is starting"));
        MeterList meters = start.meters();
        serverSettings = serverSettings(config);
        log = new DdlLog(cluster.znodes, cluster.fence);
        progress = new DdlProgress(cluster.znodes, cluster.fence);
        catalog = new CatalogHolder(cluster.unlessRescued(
                () -> FirstCatalog.load(cluster.stored, log, new DdlSnapshots(cluster.znodes, cluster.fence), progress))
                .orElse(cluster.onDisk));
        position = new DdlPosition(catalog.catalog().ddlIndex());
        storage.replicas()
                .findLaterTablesBy(
                        new ReusedUuids(cluster.znodes, log, () -> catalog.catalog().ddlIndex())::isOfLaterTable);
        cluster.check.follow(catalog::catalog, storage.replicas()::all);
        start.store().damageReports().nameTablesBy(this::nameOf);
        topologies = new Topologies(cluster.znodes, Ticker.SYSTEM,
                new OwnNode(config.nodeName(), cluster.fence.installationId(), macros.shard(), config.shardWeight()),
                new ReplicaSearch(cluster.znodes, macros, catalog::catalog));
        CurrentCatalog current = new CurrentCatalog(log, cluster.fence, catalog::catalog);
        retention = new Retention(storage.context(), storage.merges(), current,
                new Tiers(storage.context(), storage.merges(), config.cold().policies(), meters));
        sweeps = new Sweeps(storage.context(), storage.replicas(), storage.calls(),
                new SweptCatalog(current, new ShardPaths(cluster.znodes, macros)), config.cold().grace(), meters);
        access = start.inForce().get().access();
        start.inForce().follow(next -> () -> access = next.access());
        PresentOwners owners = new PresentOwners(catalog::catalog);
        Principals principals = new Principals(() -> catalog.catalog().directory(), () -> access,
                () -> position.knowsAllItCan() || cluster.rescue.isOn(), Ticker.SYSTEM, InstantSource.system(), owners);
        SystemTables systemTables = new SystemTables();
        registry = new FeatureRegistry(systemTables, start::keep, action -> start.inForce().follow(_ -> action));
        TableEngines engines = new TableEngines(features.stream()
                .flatMap(feature -> feature.engines().entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        orders = new ClusterQueueRunner(new ClusterQueue(cluster.znodes, cluster.fence), macros.shard(), topologies,
                storage.context().threads(), start.loops(), start.failpoints(), start.end());
        live = new LiveTables(services(schemas),
                new LiveTables.Additions(principals, systemTables, () -> registry.provided(TopicTables.class),
                        () -> registry.provided(InsertCopies.class), engines,
                        new Consumption.DdlState(() -> position.hasCaughtUp() && orders.backlog().isEmpty(),
                                position::appliedIndex)));
        services = live.services();
        live.inserts().serveOtherShards();
        live.kafkaWaits().serve();
        NodeCuts heldCuts = new NodeCuts(storage.context(), storage.replicas());
        heldCuts.serve(storage.calls());
        Cuts cuts = new ClusterCuts(live, services, current, heldCuts);
        resources = new QueryResources(storage.memory(), new QueryThreads(CpuShare.ofMachine(meters)),
                new TemporaryDisk(config.temporaryPath(), config.maxTemporaryBytes(), config.keepFreeBytes())
                        .shownIn(meters));
        refreshes = new Refreshes(live, services, current, resources, meters,
                () -> registry.provided(IncrementalRounds.class));
        running = new RunningNode(start.inForce(), catalog, live, services, cluster.members, refreshes,
                cluster.adopted.orElse(List.of()));
        shards = new ShardWatch(() -> running.shardWarnings().stream().map(ShardWarning::message).toList());
        lifecycle = new TableLifecycle(live, changed -> {
            topologies.tablesChanged();
            refreshes.follow(changed);
            registry.catalogOpened(changed);
            shards.wake();
        });
        activity = Activity.of(() -> start.inForce().get().database());
        logViews = new QueryLogViews(live, running, activity, resources, start.loops());
        history = new MeterHistory(meters);
        listing = new AccessListing(principals, () -> ListedUsers.of(start.inForce().get()));
        systemTables.add(SystemTables.builtIn(running, meters,
                new StorageFacts(start.store(), storage.merges().history(), sweeps, cluster.inspector,
                        services.contexts()),
                Ticker.SYSTEM, live::collections, activity, history,
                this::warnings,
                new RevealingViews(owners, principals)::warnings));
        systemTables.add(AuditTables.of(config.nodeName(), start.audit()));
        systemTables.add(AccessTables.of(listing));
        systemTables.add(LimitTables.of(principals, activity));
        systemTables.add(List.of(BackgroundTaskTable.of(start.loops())));
        FeatureContext context = new FeatureContext(live, services, catalog::catalog, current, running, resources, cuts,
                heldCuts, meters);
        registry.addDdlHook(new WeakOutputHook());
        features.forEach(feature -> feature.register(context, registry));
        KafkaGauges.showIn(meters, running, InstantSource.system());
        TableGauges.showIn(meters, running, Ticker.SYSTEM);
        TierGauges.showIn(meters, catalog::catalog, retention.tiers());
    }

    private List<ShardWarning> warnings() {
        return Stream.of(cluster.links.state().failures().stream().map(failure -> ShardWarning.of("{}", failure)),
                registry.warnings().stream(), WeakOutputs.warningsIn(catalog.catalog())).flatMap(some -> some).toList();
    }

    private TableServices services(NodeSchemas schemas) {
        MergeServices merging = MergeServices.of(storage.merges(), storage.mergeLimits(), start.meters())
                .withDefaults(config.merges().tableDefaults());
        Ledgers ledgers = new Ledgers(cluster.znodes, cluster.fence, ClusterWiring.OPERATION_TIMEOUT,
                () -> UUID.randomUUID().toString());
        NodeFiles files = new NodeFiles(config.userFilesPath(), config.path().resolve(NodeFiles.TABLE_FILES),
                bytes -> storage.replicas().diskRoom().refusal(bytes, 0));
        files.recover();
        return new TableServices(
                new ServerDefaults(serverContexts(), config.zone(),
                        FormatSettings.defaults(config.zone()).withSchemas(schemas), files,
                        () -> start.inForce().get().allowedHosts(), () -> start.inForce().get().backups().s3()),
                new StorageServices(storage.replicas(), new BlockInserter(storage.context(), VISIBLE_TIMEOUT), merging,
                        retention, macros, storage.calls(), topologies, position::hasCaughtUp,
                        orders::newBacklogGuard),
                new KafkaServices(
                        new NodeKafkaSetup(start.inForce(), catalog::catalog, storage.ingestMemory(),
                                new CommitBudget(config.machine().commitsPerSecond())),
                        kafkaDefaults(), config.profile().get(QuerySettings.MAX_PARTITIONS_PER_INSERT_BLOCK), ledgers,
                        start.meters()));
    }

    /** Opens the tables of the catalog, follows the DDL log, and starts the work in the background. */
    Opened open() {
        start.readiness().waitingFor("the tables are being opened");
        start.keep(lifecycle);
        start.keep(refreshes);
        start.keep(shards);
        AsyncInserts asyncInserts = new AsyncInserts(storage.memory(), activity.asyncInserts(), start.meters());
        // The applier discards abandoned restores through the log that it applies.
        CompletableFuture<StagingLog> staging = new CompletableFuture<>();
        DdlApplier.Hooks hooks = new DdlApplier.Hooks(asyncInserts::change,
                last -> cluster.known
                        .remember(new ClusterMemory.KnownStatement(last.index(), last.statement().token())),
                () -> {
                    cluster.check.judgeTables();
                    topologies.enter(); // consumers wait for this
                    staging.resultNow().discardAbandoned();
                }, orders::lastDdlIndex);
        DdlApplier applier = new DdlApplier(config.nodeName(), log, progress, catalog, cluster.stored, lifecycle,
                position, hooks, Threads.PLATFORM, start.end(), start.failpoints());
        DdlService ddl = new DdlService(config.nodeName(), log, cluster.members, new ClusterLevel(cluster.znodes),
                catalog, lifecycle, applier, Ticker.SYSTEM, cluster.links.clock()::latest, UUID::randomUUID,
                start.end(), start.failpoints());
        staging.complete(new StagingLog(ddl, log, cluster.fence, cluster.members, catalog));
        cluster.rescue.whenEntered(applier::configurationChanged); // stops the consumers
        cluster.znodes.addSessionListener(applier::sessionChanged);
        var _ = cluster.unlessRescued(orders::lookForBacklog);
        storage.calls()
                .addGate(service -> FragmentService.NAMES.contains(service) ? Optional.empty() : orders.backlog());
        new FragmentService(live.reads(), resources, activity, live.principals(),
                () -> start.inForce().get().database(), orders::backlog)
                .serve();
        // The disk may be full, and opening cleans up what the last run has left.
        start.patiently().untilDone("the tables cannot be opened yet", () -> {
            lifecycle.start(catalog.catalog());
            return live;
        });

        Thread thread = Thread.ofPlatform().daemon().name("ddl").start(applier);
        start.inForce().follow(_ -> applier::configurationChanged);
        start.keep(() -> {
            applier.stop();
            thread.join(Duration.ofSeconds(15));
        });
        cluster.unlessRescued(() -> log.watch(applier::wake)).ifPresent(start::keep);
        cluster.unlessRescued(() -> cluster.members.watch(shards::wake)).ifPresent(start::keep);
        startMaintenance(ddl);
        start.keep(asyncInserts);
        start.keep(logViews).start();
        start.keep(storage.calls()).followDdl(position::appliedIndex);
        isOpen = true;
        return new Opened(ddl, applier, asyncInserts, staging.resultNow());
    }

    private void startMaintenance(DdlService ddl) {
        Replicas replicas = storage.replicas();
        ReplicaContext context = storage.context();
        DdlTruncation truncation = new DdlTruncation(cluster.znodes, cluster.fence,
                config.test().maintenance().keptEntries());
        cluster.unlessRescued(
                () -> new LogMaintenance(replicas, context, new Leases(cluster.znodes, cluster.ephemerals),
                        config.macros().getOrDefault("shard", ""), config.test().maintenance(), position::hasCaughtUp,
                        () -> {
                            if (position.hasCaughtUp()) { // a table may have been brought back, and dropped again
                                ddl.freeExpired(cluster.links.clock().instant());
                            }
                            truncation.run(() -> CatalogSnapshot.of(catalog.catalog()));
                            refreshes.sweep();
                            orders.sweep(shard -> !position.hasCaughtUp()
                                    || new AwayShards(live.services().storage(), catalog.catalog()).hasRows(shard));
                        }))
                .ifPresent(start::keep);
        start.keep(new Scrub(replicas, context, ScrubLimits.ofRate(config.machine().scrubBytesPerSecond())));
        cluster.unlessRescued(() -> context.store()
                .pending()
                .start(start.loops(), PendingParts.SMALL_PART_WAIT))
                .ifPresent(start::keep);
        start.keep(new LostPartRepair(context, replicas, storage.merges(), live.inserts().replay(),
                storage.mergeLimits().repairAfter(),
                start.meters()));
        start.keep(new KeyExpiry(live, new CurrentCatalog(log, cluster.fence, catalog::catalog),
                drop -> ddl.execute(drop, Catalog.DEFAULT_DATABASE, ClusterWiring.OPERATION_TIMEOUT, _ -> List.of()))
                .start());
        start.keep(retention).start();
        start.keep(retention.tiers()).start();
        cluster.unlessRescued(sweeps::start).ifPresent(start::keep);
        start.keep(history.start(start.loops()));
    }

    private KafkaTableSettings.SessionDefaults kafkaDefaults() {
        SettingValues profile = config.profile();
        return new KafkaTableSettings.SessionDefaults(profile.get(QuerySettings.KAFKA_DISABLE_NUM_CONSUMERS_LIMIT),
                profile.get(QuerySettings.STREAM_FLUSH_INTERVAL_MS), profile.get(QuerySettings.STREAM_POLL_TIMEOUT_MS),
                profile.get(QuerySettings.MAX_INSERT_BLOCK_SIZE), profile.get(QuerySettings.MAX_BLOCK_SIZE).intValue(),
                !profile.isSet(QuerySettings.STREAM_FLUSH_INTERVAL_MS));
    }

    /** The contexts for views, defaults and keys, which belong to no session. */
    private Supplier<QueryContext> serverContexts() {
        start.inForce().follow(next -> () -> serverSettings = serverSettings(next));
        Instant startedAt = Instant.now();
        return () -> QueryContext.builder(Principal.NODE)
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

    private Optional<String> nameOf(UUID tableId) {
        return catalog.catalog().byUuid(tableId).map(table -> table.name().toString());
    }
}
