package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.rpc.DrainAccess;
import io.millrace.backup.operation.BackupOperations;
import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.OpenNode;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.statement.StatementRunner;
import io.millrace.database.statement.alter.AlterParts;
import io.millrace.database.statement.alter.PartitionMoves;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.alter.TargetTables;
import io.millrace.database.statement.define.ExactPopulation;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.define.TemporaryTableDdl;
import io.millrace.database.statement.insert.Inserts;
import io.millrace.database.statement.oncluster.AllNodes;
import io.millrace.database.statement.oncluster.OnClusterExecution;
import io.millrace.database.table.LiveTables;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.failpoint.StartFailpoints;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.server.health.AwaitedQueries;
import io.millrace.server.health.Drain;
import io.millrace.server.initial.FirstStart;
import io.millrace.server.initial.InitialStatement;
import io.millrace.server.link.LinkWatch;
import io.millrace.server.login.Authentication;
import io.millrace.server.rpc.AdminServer;
import io.millrace.server.rpc.BackupService;
import io.millrace.server.rpc.CallRights;
import io.millrace.server.rpc.DrainService;
import io.millrace.server.zkrecovery.RestoreReplica;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.storage.partition.Partitions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 3 to 5 of the start in their order, up to the first statement that is served. Used once, by the thread {@code startup}. */
final class NodeWiring {
    private static final Logger LOG = LoggerFactory.getLogger(NodeWiring.class);
    /** The timeout for a new node to open all tables that it finds in the DDL log, and to apply their logs. */
    private static final Duration LEARNING_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration LEARNING_PAUSE = Duration.ofSeconds(1);

    private final Startup start;
    private final NodeConfig config;
    private final Endpoints endpoints;
    private final NodeSchemas schemas;
    private final List<Feature> features;
    private final Ticker ticker = Ticker.SYSTEM;
    private final Drain drain;

    /**
     * The ports and interfaces through which clients reach the node.
     *
     * @param sqlPorts those that are open already, by scheme
     * @param queries  where their statements wait
     * @param armed    the failpoints that the admin RPC may arm
     */
    record Endpoints(Authentication authentication, Map<String, Integer> sqlPorts, AwaitedQueries queries,
            Optional<ArmedFailpoints> armed) {}

    NodeWiring(Startup start, Endpoints endpoints, NodeSchemas schemas, List<Feature> features) {
        this.features = features;
        this.start = start;
        this.config = start.config();
        this.endpoints = endpoints;
        this.schemas = schemas;
        this.drain = new Drain(config.nodeName());
    }

    /** @param initial for the cluster's first start */
    void start(String zooKeeperServers, String installationId, List<InitialStatement> initial) {
        try {
            ClusterWiring cluster = new ClusterWiring(start, zooKeeperServers, installationId); // step 3
            StorageWiring storage = StorageWiring.open(start, cluster); // step 4
            TableWiring tables = new TableWiring(start, cluster, storage, schemas, features);
            if (cluster.onDisk.tables().findAny().isPresent()) {
                enterShard(cluster, tables); // it may have rows
            }
            ZkRecoveryWiring zkRecovery = ZkRecoveryWiring.open(start, cluster, storage, tables);
            NodeInfo self = register(cluster, storage,
                    start.runs()
                            .bind("rpc_port", config.rpcPort(),
                                    port -> openAdminPort(port, zkRecovery, tables)));
            start.failpoints().reach(StartFailpoints.AFTER_REGISTRATION);
            watchLinks(cluster, storage, tables);
            TableWiring.Opened opened = tables.open(); // step 5
            start.keep(drain)
                    .opened(new Drain.Work(start.readiness(), () -> start.inForce().get().availability().handover(),
                            tables.catalog::catalog, tables.live, tables.services.storage(),
                            opened.ddl()::followConsumers, storage.merges(),
                            storage.calls(), tables.refreshes, tables.activity::runningIds, opened.asyncInserts()));
            start.failpoints().reach(StartFailpoints.AFTER_TABLES);
            StatementRunner statements = statements(zkRecovery, storage, tables, opened, self);
            AllNodes.serve(storage.calls(), statements);
            start.keep(tables.live.consumption()
                    .newFields()
                    .start(statements, new Leases(cluster.znodes, cluster.ephemerals),
                            () -> tables.log.lastIndex().orElse(-1) <= tables.position.appliedIndex()));
            runInitial(initial, cluster, tables, statements);
            serve(statements, cluster, storage, tables);
            tables.registry.serving(statements);
        } catch (RuntimeException | Error e) {
            if (start.isStopping()) {
                return;
            }
            switch (e) {
                case ConfigException wrong -> start.end().cannotRun(String.valueOf(wrong.getMessage()));
                case CorruptionException damaged -> start.end().cannotRun(String.valueOf(damaged.getMessage()));
                default -> start.end().fault("starting", e);
            }
        }
    }

    private void watchLinks(ClusterWiring cluster, StorageWiring storage, TableWiring tables) {
        LinkWatch watch = new LinkWatch(storage.context(), storage.calls(), tables.topologies,
                new LinkWatch.Work(config.path(),
                        () -> start.readiness().isStoreStopped() || start.store().room().isFull(),
                        tables.live.consumption()::silentLeaders,
                        () -> drain.isWanted() || !start.readiness().hasBeenReady(), drain::followLinks));
        start.readiness().followLinks(cluster.links);
        cluster.unlessRescued(watch::start).ifPresent(start::keep);
        start.meters()
                .gauge("millrace_link_failures",
                        "Failing links, disks and clocks of the cluster that this node knows of; system.warnings names them.",
                        () -> cluster.links.state().failures().size());
        start.meters()
                .gauge("millrace_clock_lead_seconds",
                        "How far this node's clock is ahead of the median of all nodes; 0 within 3 s.",
                        () -> cluster.links.clock().ownLead().toSeconds());
    }

    private static void enterShard(ClusterWiring cluster, TableWiring tables) {
        var _ = cluster.unlessRescued(() -> {
            tables.topologies.enter();
            return tables.topologies.current();
        });
    }

    private int openAdminPort(int port, ZkRecoveryWiring zkRecovery, TableWiring tables) {
        DrainService drainer = new DrainService(drain);
        AdminServer admin = start.keep(AdminServer.start(config.listenHost(), port,
                new RunningNodeAdmin(tables.running, tables.services.kafka().ledgers(), ticker,
                        Optional.of(drainer)),
                endpoints.authentication(), new CallRights(tables.live.principals(), start.audit()),
                start.certificates().rpc(config), endpoints.armed(), tables.registry.provided(Rebalancer.class),
                Optional.of(zkRecovery.recovery()), tables.registry.provided(BackupOperations.class)
                        .map(backups -> new BackupService(config.nodeName(), endpoints.queries(), backups::all,
                                () -> start.inForce().get().schedule()))));
        admin.followReadiness(() -> start.readiness().missing().isEmpty());
        tellDrainAccess(admin.port(), drainer.secret());
        return admin.port();
    }

    /** The node runs without it, for example on a full disk. */
    private void tellDrainAccess(int port, String secret) {
        InetAddress bound = new InetSocketAddress(config.listenHost(), port).getAddress();
        try {
            new DrainAccess((bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound).getHostAddress(),
                    port,
                    start.certificates().rpc(config).isPresent(), secret).write(config.path());
            start.keep(() -> Files.deleteIfExists(DrainAccess.fileIn(config.path())));
        } catch (IOException e) {
            LOG.warn("'millrace admin drain --data-directory' will not find this node: {}", e.toString());
        }
    }

    private NodeInfo register(ClusterWiring cluster, StorageWiring storage, int adminPort) {
        Map<String, String> addresses = new HashMap<>(storage.transfer().addresses());
        endpoints.sqlPorts().forEach((scheme, port) -> addresses.put(scheme, config.advertisedHost() + ":" + port));
        addresses.put("rpc", config.advertisedHost() + ":" + adminPort);
        NodeInfo self = NodeInfo.of(config.nodeName(), cluster.fence.installationId(), cluster.fence.instanceId(),
                ServerVersion.build(), System.currentTimeMillis(), addresses, config.macros());
        cluster.unlessRescued(() -> cluster.members.register(self)).ifPresent(start::keep);
        return self;
    }

    private StatementRunner statements(ZkRecoveryWiring zkRecovery, StorageWiring storage, TableWiring parts,
            TableWiring.Opened opened, NodeInfo self) {
        CatalogHolder catalog = parts.catalog;
        LiveTables tables = parts.live;
        Supplier<DatabaseConfig> inForce = () -> start.inForce().get().database();
        Inserts inserts = new Inserts(catalog, tables, parts.services.server(), parts.services.storage(), schemas,
                opened.asyncInserts());
        TargetTables targets = new TargetTables(tables, parts.services.storage(), parts.retention.catalog());
        ShardChanges changes = new ShardChanges(
                new AlterParts(targets, tables, parts.retention,
                        new PartitionMoves(targets, new Partitions(storage.context()), parts.services)),
                new LoggedDdl(catalog, opened.ddl(), tables, parts.services, inserts, inForce,
                        parts.registry.ddlHooks()));
        start.keep(parts.orders)
                .start(new OnClusterExecution(changes, parts.resources, parts.position::appliedIndex),
                        opened.applier()::wake);
        NodeStatements kinds = new NodeStatements(catalog, tables, parts.services.storage(),
                parts.registry.provided(ExactPopulation.class).orElse(ExactPopulation.NONE));
        kinds.addOnCluster(changes);
        kinds.tasks().add(RestoreReplica.ACTIONS, zkRecovery.statement());
        kinds.addQueries(parts.activity, parts.listing);
        kinds.addChanges(changes, new TemporaryTableDdl(catalog, tables, parts.lifecycle, inserts, storage.memory()),
                parts.orders);
        kinds.addTableCommands(storage.merges(), parts.retention, opened.asyncInserts(), parts.refreshes.commands(),
                changes.logged());
        kinds.addNodeCommands(start.inForce(), schemas, storage.replicas(), parts.logViews);
        parts.registry.opened(new OpenNode(kinds.tasks(), changes.logged(), opened.staging(), self));
        return new StatementRunner(inForce, kinds.tasks(), catalog, tables, parts.services.storage().rescue(),
                opened.asyncInserts(), parts.resources,
                parts.activity, start.audit(), start.meters());
    }

    private void runInitial(List<InitialStatement> initial, ClusterWiring cluster, TableWiring tables,
            StatementRunner statements) {
        FirstStart first = new FirstStart(cluster.fence,
                new Leases(cluster.znodes, cluster.ephemerals), tables.log, () -> tables.catalog.catalog().ddlIndex(),
                statements);
        var _ = start.patiently().unlessRescued(cluster.rescue, "the initial statements are running", () -> {
            first.run(initial);
            return first;
        });
    }

    /**
     * A new or emptied node knows of no table yet, and would answer that there is nothing. So it first tries to learn what the cluster
     * has. It takes statements even if that fails, since one of them may fix the problem.
     */
    private void serve(StatementRunner statements, ClusterWiring cluster, StorageWiring storage, TableWiring tables) {
        BooleanSupplier isInVain = () -> start.isStopping() || cluster.rescue.isOn();
        // Until it has run the ON CLUSTER statements that it missed, its tables have rows that the cluster has deleted.
        tables.orders.awaitBacklog(LEARNING_TIMEOUT, () -> !isInVain.getAsBoolean())
                .ifPresent(why -> LOG.warn("Taking queries, although this node {}", why));
        BooleanSupplier learn = () -> start.readiness()
                .learn(tables.log, tables.catalog, storage.replicas(), Deadline.after(ticker, LEARNING_TIMEOUT),
                        isInVain);
        boolean isLearned = learn.getAsBoolean();
        enterShard(cluster, tables); // even if the DDL log cannot be applied to its end
        endpoints.queries().ready(statements);
        if (!isLearned && !isInVain.getAsBoolean()) {
            LOG.warn("Taking statements, but not ready: {}", start.readiness().waitingFor());
        }
        while (!isLearned && !isInVain.getAsBoolean() && Deadline.after(ticker, LEARNING_PAUSE).sleep(LEARNING_PAUSE)) {
            isLearned = learn.getAsBoolean();
        }
        if (isLearned) {
            LOG.info("Ready");
        }
    }
}
