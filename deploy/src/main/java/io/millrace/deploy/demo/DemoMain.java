package io.millrace.deploy.demo;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.deploy.local.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** {@code millrace demo}. */
public final class DemoMain {
    private static final int FIRST_HTTP_PORT = 8123;
    private static final int FIRST_TCP_PORT = 9000;
    private static final int BROKER_PORT = 9092;
    private static final int WATCH_MS = 500;

    private DemoMain() {}

    public static void main(String[] args) {
        Tool.exit(new DemoOptions(), args, DemoMain::run);
    }

    private static int run(DemoOptions options) throws IOException, InterruptedException {
        DemoShards shards = options.shards();
        Path keep = options.emptyDirectory();
        TemporaryDirectory temporary = keep == null
                ? TemporaryDirectory.create(Path.of(System.getProperty("java.io.tmpdir")))
                : null;
        Path directory = temporary == null ? Objects.requireNonNull(keep) : temporary.path();
        Path files = Files.createDirectories(directory.resolve("files")).toAbsolutePath();
        Screen screen = Screen.ofSystem();
        AtomicBoolean done = new AtomicBoolean();
        LocalCluster cluster = LocalCluster.in(directory)
                .nodes(shards.nodeCount())
                .shards(shards.shardCount())
                .sharedFiles(files)
                .preferredHttpPort(FIRST_HTTP_PORT)
                .preferredTcpPort(FIRST_TCP_PORT)
                .preferredBrokerPort(BROKER_PORT)
                .build();
        // the one place that cleans up, whether the demo ends, fails or is interrupted
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            cluster.close();
            if (temporary != null) {
                temporary.delete();
            }
            if (done.get()) {
                Runtime.getRuntime().halt(Tool.OK); // Ctrl-C is the way to end it, not a failure
            }
        }, "demo-close"));
        try (SqlOverHttp sql = new SqlOverHttp()) {
            new Demo(options, cluster, screen, sql).run();
        } catch (CommandException | IOException failed) {
            awaitEndIfClosing(cluster);
            if (failed instanceof IOException broken) {
                throw broken;
            }
            throw new CommandException(failed.getMessage() + (keep == null ? "\n(--keep DIR would have kept all logs)"
                    : "\n(all logs are in " + keep.resolve("logs") + ")"), failed);
        }
        if (keep != null) {
            screen.line("  data, configuration and logs are in " + keep);
        }
        if (options.exit) {
            return Tool.OK;
        }
        invite(screen, options, cluster, files);
        done.set(true);
        watch(screen, cluster);
        return Tool.FAILED;
    }

    private static void invite(Screen screen, DemoOptions options, LocalCluster cluster, Path files) {
        List<LocalNode> nodes = cluster.nodes();
        String first = nodes.getFirst().http().toString();
        LocalNode last = nodes.getLast();
        String table = "KafkaEngine." + (options.shards().shardCount() == 1 ? "github" : Tutorial.ALL_SHARDS);
        screen.heading("Open the console");
        screen.line("  " + first + "/ui/");
        screen.heading("Try it, on any node");
        screen.line("  curl " + first
                + "/ -d 'SELECT event_type, count() AS c FROM " + table
                + " GROUP BY event_type ORDER BY c DESC SETTINGS wait_for_kafka = 1 FORMAT PrettyCompact'");
        screen.line("  ./millrace sql --port " + last.httpPort()
                + " 'SELECT repo_name, count() AS events FROM " + table
                + " GROUP BY repo_name ORDER BY events DESC LIMIT 10'");
        screen.line("  curl " + last.http()
                + "/ -d 'SELECT assignments.partition_id, assignments.current_offset, num_messages_read FROM system.kafka_consumers FORMAT Vertical'");
        screen.line("");
        screen.line("  more events:   ./millrace produce --bootstrap " + cluster.bootstrap() + " --from "
                + options.eventCount + " --events 100k");
        screen.line("  a new topic:   ./millrace produce --bootstrap " + cluster.bootstrap()
                + " --kind user --topic clicks --events 100k");
        screen.line("  its pipeline:  ./millrace pipe --port " + nodes.getFirst().httpPort() + " " + cluster.bootstrap()
                + " clicks --create");
        screen.line("  your files:    " + files + "  (user_files_path and format_schema_path of all nodes)");
        screen.line("  native port:   clickhouse-client --port " + nodes.getFirst().tcpPort());
        screen.line("  the cluster:   ./millrace admin --port " + nodes.getFirst().rpcPort() + " members");
        for (LocalNode node : nodes) {
            screen.line("  " + node.name() + ":         " + node.http() + "/  pid " + node.process().pid()
                    + ", admin RPC on port "
                    + node.rpcPort());
        }
        screen.heading("Running until Ctrl-C");
    }

    /** After Ctrl-C, failures are caused by the closing of the cluster, which ends this process too; so this waits for that. */
    private static void awaitEndIfClosing(LocalCluster cluster) throws InterruptedException {
        if (cluster.isClosing()) {
            new CountDownLatch(1).await();
        }
    }

    /** Reports when a process ends (the user may try kill -9) and when a node runs again; returns when no process is left. */
    private static void watch(Screen screen, LocalCluster cluster) throws InterruptedException {
        Map<String, Long> before = cluster.running();
        while (!before.isEmpty()) {
            Thread.sleep(WATCH_MS);
            Map<String, Long> now = cluster.running();
            awaitEndIfClosing(cluster);
            for (String name : before.keySet()) {
                if (!now.containsKey(name)) {
                    screen.failed(name + " has ended");
                    cluster.nodes()
                            .stream()
                            .filter(node -> node.name().equals(name))
                            .forEach(node -> screen
                                    .line("    bring it back:  ./millrace server --config " + node.config()));
                }
            }
            for (Map.Entry<String, Long> running : now.entrySet()) {
                if (!running.getValue().equals(before.get(running.getKey()))) {
                    screen.done(running.getKey() + " runs again, pid " + running.getValue());
                }
            }
            before = now;
        }
        throw new CommandException("no process of the cluster is left");
    }
}
