package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.terminal.CommandLine;
import io.millrace.api.terminal.OptionParser;
import io.millrace.api.terminal.UsageException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.ConfigKeys;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.SecurePorts;
import io.millrace.server.initial.InitialFiles;
import io.millrace.server.initial.InitialStatement;
import io.millrace.storage.rocks.DiskException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** {@code millrace server}: one node, until SIGTERM or Ctrl-C. */
final class ServerCommand {
    private static final String USAGE = """
            Usage: millrace server [--config FILE] [--init DIRECTORY]

            Runs one node. FILE is XML or YAML in ClickHouse's format; files in conf.d/ and config.d/ beside it override it.
            ClickHouse's own config.xml and users.xml work; keys that have no effect are listed at startup.
            Without --config the node keeps its data in ./data and runs an embedded ZooKeeper.

            --apply-acl starts no node: it applies the configured access rights to the existing znodes (keys
            zookeeper.identity and zookeeper.acl) and exits.

            The statements of the .sql and .sql.gz files in DIRECTORY are run when the cluster starts for the first time: once, however
            many of its nodes are started with them, and before any other statement.

            Keys: display_name, path, listen_host, http_port (8123), https_port, tcp_port (9000), tcp_port_secure,
            interserver_http_port (9009), interserver_http_host,
            interserver_https_port, interserver_https_host, interserver_http_credentials { user, password, old { user, password }, allow_empty },
            openSSL { server, client }, rpc_port (9100), rpc_secure, zookeeper { node { host, port }, root, session_timeout_ms, identity, acl, secure }, macros, kafka { … }, profiles { default },
            users { NAME { password, networks, profile } }, timezone, logger { level, log }, block_cache_size, distributed_ddl { task_timeout }; and
            for tests of the distribution only: test { failpoints, arm, chore_interval_ms, kept_entries, max_hashes, store_quota_bytes }.
            """;

    private static final Duration STOP_PATIENCE = Duration.ofSeconds(30);

    private ServerCommand() {}

    /** @return the exit status: 2 for wrong arguments, or one of {@link ProcessEnd} */
    static int run(String[] args) {
        if (OptionParser.asksForHelp(args)) {
            System.out.print(USAGE);
            return 0;
        }
        CommandLine line;
        try {
            line = new OptionParser(Set.of("apply-acl"), Set.of("config", "init"))
                    .aliases(Map.of("-C", "--config", "--config-file", "--config"))
                    .parse(args);
        } catch (UsageException e) {
            System.err.println("millrace server: " + e.getMessage());
            System.err.print(USAGE);
            return 2;
        }
        Path main = line.has("config") ? Path.of(line.required("config")) : null;
        Path initial = line.has("init") ? Path.of(line.required("init")) : null;
        ConfigInForce config;
        List<InitialStatement> statements;
        try {
            config = new ConfigInForce(() -> main == null ? ConfigFiles.empty() : ConfigFiles.load(main));
            statements = InitialFiles.of(initial, System.getenv());
            List<String> unused = ConfigKeys.withoutEffect(config.atStart());
            if (!unused.isEmpty()) {
                System.err.println(
                        "millrace: these keys of ClickHouse have no effect here: " + String.join(", ", unused));
            }
            for (String port : SecurePorts.unopened(config.atStart())) {
                System.err
                        .println("millrace: " + port
                                + " stays closed, because openSSL.server.certificateFile names no certificate");
            }
        } catch (ConfigException e) {
            // there is no log yet, and the sentence says all
            System.err.println("millrace: " + e.getMessage());
            return 1;
        }
        try {
            return line.has("apply-acl") ? ApplyAcl.run(config.get(), System.out) : serve(config, statements);
        } catch (ConfigException | RetriableException | CorruptionException e) {
            System.err.println("millrace: " + e.getMessage());
            LoggerFactory.getLogger(ServerCommand.class).debug("Start failed", e);
            return e instanceof DiskException disk && disk.mayPass() ? ProcessEnd.DISK_FAILED : ProcessEnd.CANNOT_RUN;
        }
    }

    private static int serve(ConfigInForce inForce, List<InitialStatement> initial) {
        NodeConfig config = inForce.get();
        Logging.configure(config.logger());
        LibraryDirectory.choose(config.path());
        inForce.follow(next -> Logging.followed(next.logger()));
        ProcessEnd end = new ProcessEnd();
        Thread.setDefaultUncaughtExceptionHandler(end::uncaught);
        CountDownLatch closed = new CountDownLatch(1);
        NodeServer server = NodeServer.start(inForce, initial, end);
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
                Thread.sleep(STOP_PATIENCE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(status);
        });
    }
}
