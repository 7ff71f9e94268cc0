package io.millrace.deploy.zookeeper;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.Within;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace zookeeper}: one ZooKeeper server in the foreground until it is told to end; with {@code --servers} one of an ensemble. */
@Command(name = "millrace zookeeper", header = "One ZooKeeper server, for trying things out.", description = """
        A real Apache ZooKeeper server in the foreground until Ctrl-C. It prints
        'zookeeper: ready on HOST:PORT' when clients can connect. Nodes that should form a
        cluster are all given its address (key 'zookeeper' of their configuration). For
        production, run an ensemble of three or five servers instead.
        """)
public final class ZooKeeperMain {
    /** The start of the line that the server prints once it serves clients. */
    public static final String READY = "zookeeper: ready on ";
    private static final int WATCH_MS = 500;

    @Option(names = "--port", paramLabel = "P", description = "for clients")
    @Within(least = 1, most = 65_535)
    private int port = 2181;
    @Option(names = "--host", paramLabel = "ADDRESS", description = "to listen on")
    private String host = "127.0.0.1";
    @Option(names = "--dir", paramLabel = "DIR", description = "data")
    private Path dir = Path.of("millrace-data", "zookeeper");
    @Option(names = "--servers", hidden = true)
    private String ensemble = "";
    @Option(names = "--id", hidden = true)
    private String idText = "1";

    public static void main(String[] args) {
        Tool.exit(new ZooKeeperMain(), args, ZooKeeperMain::run);
    }

    private int run() throws IOException, InterruptedException {
        if (ensemble.isEmpty()) {
            return alone();
        }
        List<String> servers = EnsembleMember.servers(ensemble);
        int id = (int) Arguments.number("--id", idText, 1, servers.size());
        EnsembleMember member = EnsembleMember.start(id, servers, dir.toAbsolutePath());
        boolean wasServing = false;
        while (true) {
            boolean isServing = member.isServing();
            if (isServing && !wasServing) {
                System.out.println(READY + servers.get(id - 1).replaceAll(".*;", "") + ", server " + id + " of "
                        + servers.size());
            }
            wasServing = isServing;
            Thread.sleep(WATCH_MS);
        }
    }

    private int alone() throws InterruptedException {
        Path directory = dir.toAbsolutePath();
        EmbeddedZooKeeper server;
        try {
            server = EmbeddedZooKeeper.start(directory, host, port);
        } catch (IOException unusable) {
            throw new CommandException(
                    "ZooKeeper does not start on " + host + ":" + port + " with data in " + directory + ": "
                            + unusable.getMessage(),
                    unusable);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(server::close, "zookeeper-close"));
        System.out.println(READY + server.connectString() + ", data in " + directory);
        while (server.isRunning()) {
            Thread.sleep(WATCH_MS);
        }
        throw new CommandException("ZooKeeper on " + server.connectString() + " stopped serving; its log says why");
    }
}
