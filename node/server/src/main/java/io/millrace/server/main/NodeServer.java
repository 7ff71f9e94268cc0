package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.ddl.StoredCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.feature.Feature;
import io.millrace.database.gauge.ProcessGauges;
import io.millrace.database.meter.MeterList;
import io.millrace.server.config.Availability;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.ZooKeeperSection;
import io.millrace.server.console.WebConsole;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.failpoint.FailpointRule;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.server.health.AwaitedQueries;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.health.Readiness;
import io.millrace.server.health.StoreWatch;
import io.millrace.server.http.FormatEncodings;
import io.millrace.server.http.HttpServer;
import io.millrace.server.http.HttpServerOptions;
import io.millrace.server.http.MeterServer;
import io.millrace.server.identity.Installation;
import io.millrace.server.initial.InitialStatement;
import io.millrace.server.login.Authentication;
import io.millrace.server.login.UsersWithoutPassword;
import io.millrace.server.login.token.CodeFlow;
import io.millrace.server.login.token.IssuedTokens;
import io.millrace.server.login.token.IssuerPages;
import io.millrace.server.outbound.RareRequests;
import io.millrace.server.tcp.TcpServer;
import io.millrace.server.tcp.TcpServices;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.rocks.RocksMedium;
import io.millrace.storage.store.PartStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. What needs ZooKeeper is started by the thread {@code startup}, so that a node without it still reports what it waits for.
 * {@link #close} may be called at any time, once.
 */
final class NodeServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);
    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(25);

    private final ConfigInForce inForce;
    private final Readiness readiness;
    private final HttpServer http;
    private final TcpServer tcp;
    private final StartedComponents started;
    private final NodeRuns runs;
    private final Thread startup;

    private NodeServer(ConfigInForce inForce, Readiness readiness, HttpServer http, TcpServer tcp,
            StartedComponents started, NodeRuns runs, Thread startup) {
        this.inForce = inForce;
        this.readiness = readiness;
        this.http = http;
        this.tcp = tcp;
        this.started = started;
        this.runs = runs;
        this.startup = startup;
    }

    /**
     * @param initial for the cluster's first start
     * @throws ConfigException ports taken, directory in use: a sentence that says what to do
     */
    static NodeServer start(ConfigInForce inForce, List<InitialStatement> initial, List<Feature> features,
            ProcessEnd end) {
        NodeConfig config = inForce.get();
        LOG.info("Starting with {}", config);
        UsersWithoutPassword.tell(config.users());
        StartedComponents started = new StartedComponents();
        try {
            Path path = config.path();
            String installationId = Installation.id(path);
            Optional<ArmedFailpoints> armed = armed(config.test());
            RocksMedium medium = RocksMedium.open(path.resolve("store"),
                    config.machine().storeOptions(config.test().storeQuotaBytes()));
            Failpoints failpoints = armed.<Failpoints> map(f -> f).orElse(Failpoints.NONE);
            PartStore store = started.keep(PartStore.open(medium, failpoints, InstantSource.system()));
            store.room().keepFree(config.keepFreeBytes());
            store.writeOn(started.keep(new ThreadPool("ingest", config.machine().ingestThreadCount())));
            Loops loops = new Loops(Threads.PLATFORM, InstantSource.system(), end);
            MeterList meters = new MeterList();
            ColdDisks coldDisks = started.keep(config.cold().openDisks(meters));
            store.coldParts().use(coldDisks);
            coldDisks.showIn(meters);
            AuditTrail audit = AuditTrail.in(path.resolve("audit"), InstantSource.system(), meters);

            ProcessGauges.showIn(meters, path);
            store.showIn(meters);
            Readiness readiness = new Readiness(Ticker.SYSTEM, () -> inForce.get().availability().toleratedParts());
            AwaitedQueries queries = new AwaitedQueries(STATEMENT_TIMEOUT, readiness);
            IssuerPages issuer = IssuerPages.overHttp(config.tls().client());
            IssuedTokens tokens = new IssuedTokens(() -> inForce.get().oidc(), issuer, InstantSource.system());
            WebConsole console = new WebConsole(() -> inForce.get().hasConsole(),
                    new CodeFlow(() -> inForce.get().oidc(), issuer, new RareRequests(config.tls().client()),
                            tokens));
            Authentication authentication = new Authentication(inForce::users,
                    () -> currentDirectory(queries.principals()), tokens::verify,
                    () -> inForce.get().takesClientsForNodes(), audit, InstantSource.system(), Ticker.SYSTEM, meters);
            NodeCertificates certificates = started.keep(NodeCertificates.load(inForce, loops, meters));
            NodeSchemas schemas = new NodeSchemas(inForce);
            HttpServer http = HttpServer.start(HttpServerOptions.of(inForce, authentication), queries,
                    new FormatEncodings(config.zone(), schemas), readiness, meters,
                    certificates.https(config), Optional.of(console));
            started.keep(() -> http.close(Duration.ZERO));
            meters.gauge("millrace_ready",
                    "1 while queries on this node see all committed rows; otherwise /ready lists what is missing.",
                    () -> readiness.missing().isEmpty() ? 1 : 0);
            ZooKeeperSection configured = config.zooKeeper();
            String servers;
            BooleanSupplier hasZooKeeperFailed = () -> false;
            if (configured == null) {
                EmbeddedZooKeeper embedded = started.keep(embeddedZooKeeper(path));
                servers = embedded.connectString();
                hasZooKeeperFailed = () -> !embedded.isRunning();
            } else {
                servers = configured.connectString();
            }
            Optional<EnsembleWiring> ensemble = Optional.ofNullable(configured)
                    .flatMap(section -> section.ownServer()
                            .map(own -> started
                                    .keep(EnsembleWiring.start(inForce, section, own, isNew(store), loops, meters))));
            StoreWatch watch = new StoreWatch(medium::checkWriteStop, hasZooKeeperFailed, medium::hasRoom,
                    Ticker.SYSTEM, end);
            readiness.followWriteStop(() -> watch.describe(medium.writeStop()));
            started.keep(watch.start(loops));
            config.prometheus()
                    .ifPresent(section -> started.keep(MeterServer.start(config.listenHost(), section, meters)));
            TcpServer tcp = TcpServer.start(new TcpServices(inForce, authentication, http.admission(), queries),
                    certificates.server(), meters);
            started.keep(tcp);
            Map<String, Integer> sqlPorts = new HashMap<>(http.ports());
            sqlPorts.putAll(tcp.ports());
            NodeWiring.Endpoints endpoints = new NodeWiring.Endpoints(authentication, sqlPorts, queries, armed);
            NodeRuns runs = new NodeRuns(inForce, meters, readiness, queries);
            Consumer<StartedComponents> run = pieces -> {
                if (ensemble.isEmpty() || ensemble.get().awaitServing(pieces::isStopping, readiness::waitingFor, end)) {
                    new NodeWiring(new Startup(inForce, inForce.get(), store,
                            certificates, meters, failpoints, readiness, end, pieces, runs, audit, loops), endpoints,
                            schemas,
                            features)
                            .start(servers, installationId, initial);
                }
            };
            return new NodeServer(inForce, readiness, http, tcp, started, runs, Thread.ofPlatform()
                    .daemon()
                    .name("startup")
                    .start(() -> runs.run(run)));
        } catch (RuntimeException | Error e) {
            started.closeAll();
            throw e;
        }
    }

    /** Whether the node has applied no DDL statement yet, so that it would join any cluster. */
    private static boolean isNew(PartStore store) {
        return new StoredCatalog(store.space("catalog")).load().orElse(Catalog.EMPTY).ddlIndex() == DdlLog.START;
    }

    /** A node that was disconnected may still have passwords that were changed meanwhile. */
    private static Directory currentDirectory(Principals principals) {
        principals.awaitCurrent();
        return principals.directory();
    }

    private static Optional<ArmedFailpoints> armed(NodeConfig.Test test) {
        if (!test.failpoints()) {
            return Optional.empty();
        }
        LOG.warn("Failpoints can be armed at this node, because its configuration has test.failpoints");
        ArmedFailpoints failpoints = new ArmedFailpoints();
        for (String rule : test.armed()) {
            try {
                failpoints.arm(FailpointRule.parse(rule));
            } catch (IllegalArgumentException e) {
                throw new ConfigException("test.arm: " + e.getMessage(), e);
            }
        }
        return Optional.of(failpoints);
    }

    private static EmbeddedZooKeeper embeddedZooKeeper(Path path) {
        try {
            return EmbeddedZooKeeper.start(path.resolve("zookeeper"), "127.0.0.1", 0);
        } catch (IOException e) {
            throw new ConfigException("The embedded ZooKeeper cannot start: " + e.getMessage(), e);
        }
    }

    /** See {@link TcpServer#ports}. */
    Map<String, Integer> tcpPorts() {
        return tcp.ports();
    }

    /** Those for other nodes and for the admin RPC that are open so far, by their keys in the configuration. */
    Map<String, Integer> innerPorts() {
        return runs.ports();
    }

    int httpPort() {
        return http.port();
    }

    /** Such as {@code https://127.0.0.1:8443}, one for each port. */
    List<String> urls() {
        return http.ports()
                .entrySet()
                .stream()
                .map(port -> port.getKey() + "://" + inForce.get().listenHost() + ":" + port.getValue())
                .toList();
    }

    /** How long {@link #handOver} and {@link #close} may take. */
    Duration closeTimeout() {
        Availability availability = inForce.get().availability();
        return availability.handover().plus(availability.unfinished()).plus(CLOSE_TIMEOUT);
    }

    /** Before {@link #close}, if the node is healthy: reports not ready, and serves until load balancers stop using it. */
    void handOver() {
        Duration handover = readiness.restOf(inForce.get().availability().handover());
        readiness.stopping();
        if (handover.isZero()) {
            return;
        }
        LOG.info("Stopping; serving for another {} s (shutdown_handover)", handover.toSeconds());
        try {
            Thread.sleep(handover);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        LOG.info("Stopping");
        readiness.stopping();
        StartedComponents run = runs.beginStop(startup);
        Duration unfinished = inForce.get().availability().unfinished();
        tcp.stopAccepting(unfinished);
        http.close(unfinished);
        tcp.close();
        run.closeAll();
        started.closeAll();
        LOG.info("Stopped");
    }
}
