package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.connection.AnswerLimit;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.ConfigKeys;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.SecurePorts;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.initial.InitialFiles;
import io.millrace.server.initial.InitialStatement;
import io.millrace.server.logging.Logging;
import io.millrace.storage.rocks.DiskException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code millrace server}: one node, until SIGTERM or Ctrl-C. */
public final class ServerCommand {
    private static final String DESCRIPTION = """
            Runs one node. Without --config the node keeps its data in ./data and runs an embedded ZooKeeper.
            """;
    private static final String KEYS = """

            Keys: display_name, path, listen_host, http_port (8123), https_port, tcp_port (9000), tcp_port_secure, \
            interserver_http_port (9009), interserver_http_host, \
            interserver_https_port, interserver_https_host, interserver_http_credentials { user, password, old { user, password }, allow_empty }, \
            openSSL { server, client }, rpc_port (9100), rpc_secure, zookeeper { node { host, port }, root, session_timeout_ms, identity, acl, secure, server_id, server_heap_size }, macros, kafka { … }, profiles { default }, \
            users { NAME { password, networks, profile } }, timezone, logger { level, log }, block_cache_size, ingest_pool_size, \
            kafka_commits_per_second, kafka_key_index_size, scrub_bytes_per_second, \
            distributed_ddl { task_timeout }; and \
            for tests of the distribution only: test { failpoints, arm, chore_interval_ms, kept_entries, max_hashes, store_quota_bytes }.""";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private ServerCommand() {}

    /** The options. They are built by hand, because annotations would slow each node's start. */
    public static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("millrace server");
        spec.usageMessage().description(DESCRIPTION).footer(KEYS);
        return spec.addOption(Arguments.option("-C --config --config-file", "FILE", """
                XML or YAML in ClickHouse's format; files in conf.d/ and config.d/ beside it override it. ClickHouse's own \
                config.xml and users.xml work; keys that have no effect are listed at startup""").build())
                .addOption(Arguments.option("--init", "DIRECTORY", """
                        the statements of its .sql and .sql.gz files are run when the cluster starts for the first time: once, \
                        however many of its nodes are started with them, and before any other statement""").build())
                .addOption(Arguments.option("--apply-acl", "", """
                        start no node: apply the configured access rights to the existing znodes (keys zookeeper.identity and \
                        zookeeper.acl) and exit""").build());
    }

    /** @return the exit status: 2 for wrong arguments, or one of {@link ProcessEnd} */
    static int run(String[] args) {
        if (Arguments.asksForHelp(args)) {
            Arguments.help(spec()).usage(System.out);
            return 0;
        }
        ParseResult given;
        try {
            given = Arguments.read(spec(), args).commandLine().getParseResult();
        } catch (UsageException e) {
            System.err.println("millrace server: " + e.getMessage());
            Arguments.help(spec()).usage(System.err);
            return 2;
        }
        Path main = path(given, "--config");
        Path initial = path(given, "--init");
        ConfigInForce config;
        List<InitialStatement> statements;
        try {
            config = main == null ? new ConfigInForce(ConfigFiles::empty) : ConfigInForce.of(main);
            statements = InitialFiles.of(initial, System.getenv());
            remarksOn(config).forEach(remark -> System.err.println("millrace: " + remark));
        } catch (ConfigException e) {
            // there is no log yet, and the message is enough
            System.err.println("millrace: " + e.getMessage());
            return 1;
        }
        try {
            return given.hasMatchedOption("--apply-acl") ? ApplyAcl.run(config.get(), System.out)
                    : serve(config, statements);
        } catch (ConfigException | RetriableException | CorruptionException e) {
            System.err.println("millrace: " + e.getMessage());
            LoggerFactory.getLogger(ServerCommand.class).debug("Start failed", e);
            return e instanceof DiskException disk && disk.mayPass() ? ProcessEnd.DISK_FAILED : ProcessEnd.CANNOT_RUN;
        }
    }

    /**
     * Reads a configuration as a node does at its start, and starts nothing.
     *
     * @return what the node would say of it
     * @throws ConfigException if the node would not start
     */
    public static List<String> check(Path file) {
        return remarksOn(ConfigInForce.of(file));
    }

    private static List<String> remarksOn(ConfigInForce config) {
        List<String> remarks = new ArrayList<>(config.warningsAtStart());
        List<String> unused = ConfigKeys.withoutEffect(config.atStart());
        if (!unused.isEmpty()) {
            remarks.add("these keys of ClickHouse have no effect here: " + String.join(", ", unused)
                    + (unused.contains("quotas") ? ". To limit users, use CREATE QUOTA" : ""));
        }
        for (String port : SecurePorts.unopened(config.atStart())) {
            remarks.add(port + " stays closed, because openSSL.server.certificateFile names no certificate");
        }
        return remarks;
    }

    private static @Nullable Path path(ParseResult given, String option) {
        return given.hasMatchedOption(option) ? Path.of(given.matchedOptionValue(option, "")) : null;
    }

    private static int serve(ConfigInForce inForce, List<InitialStatement> initial) {
        AnswerLimit.whyNotEnforced().ifPresent(why -> {
            throw new ConfigException(why);
        });
        NodeConfig config = inForce.get();
        Logging.configure(config.logger());
        LibraryDirectory.choose(config.path());
        inForce.follow(next -> Logging.followed(next.logger()));
        ProcessEnd end = new ProcessEnd();
        Thread.setDefaultUncaughtExceptionHandler(end::uncaught);
        CountDownLatch closed = new CountDownLatch(1);
        NodeServer server = NodeServer.start(inForce, initial, NodeFeatures.all(inForce), end);
        Hangup.reloads(inForce);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            end.stop();
            try {
                // Not for the main thread's end: it waits for the hooks.
                closed.await(server.closeTimeout().toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }, "shutdown"));
        System.out.println("millrace: node " + config.nodeName() + " listens on " + String.join(" and ", server.urls())
                + " (HTTP)");
        int status;
        try {
            status = end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            status = ProcessEnd.STOPPED;
        }
        if (status != ProcessEnd.STOPPED) {
            haltIfStuck(status);
        }
        try {
            if (status == ProcessEnd.STOPPED) {
                server.handOver();
            }
            server.close();
        } finally {
            closed.countDown();
        }
        return status;
    }

    /** After a fault nothing is certain, not even that the rest can be closed. */
    private static void haltIfStuck(int status) {
        Thread.ofPlatform().daemon().name("halt").start(() -> {
            try {
                Thread.sleep(STOP_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(status);
        });
    }
}
