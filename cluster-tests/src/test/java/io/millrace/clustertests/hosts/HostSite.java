package io.millrace.clustertests.hosts;

import io.millrace.clustertests.load.RecordedLoad;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Commands;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.FreePorts;
import io.millrace.clustertests.process.Testbed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/** Three running hosts under load. Their logs stay in {@code target/clusters}. Owned by the test's thread. */
final class HostSite implements Testbed, AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    final List<Host> hosts = new ArrayList<>();
    final Switch network;
    private final Path directory;
    private final Path names;
    private final FreePorts ports = new FreePorts();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private @Nullable Admin admin;
    private @Nullable RecordedLoad load;

    /** Starts nothing but the switch. */
    HostSite(String name) throws IOException, InterruptedException {
        directory = Path.of(System.getProperty("basedir", ""))
                .toAbsolutePath()
                .resolve("target/clusters")
                .resolve(name);
        Cluster.deleteTree(directory);
        names = Files.createFile(Files.createDirectories(directory).resolve("hosts"));
        network = keep(new Switch(directory));
    }

    /** Why there can be no hosts on this machine; empty if there can. */
    static Optional<String> obstacle() throws IOException, InterruptedException {
        if (!System.getProperty("os.name").equals("Linux") || !Commands.run("id", "-u").strip().equals("0")) {
            return Optional.of("only root on Linux can make hosts");
        }
        boolean hasPrograms = Files.exists(Host.FAKETIME)
                && Stream.of("ip", "nft", "nsenter", "fsfreeze", "mkfs.ext4", "vde_switch", "wirefilter")
                        .allMatch(Commands::exists);
        return hasPrograms ? Optional.empty()
                : Optional.of("install the packages iproute2 nftables e2fsprogs libfaketime vde-switch vde-wirefilter");
    }

    private <T extends AutoCloseable> T keep(T piece) {
        opened.push(piece);
        return piece;
    }

    void start(boolean runsZooKeeperInNodes) throws Exception {
        for (int number = 1; number <= Host.COUNT; number++) {
            hosts.add(keep(
                    new Host(number, network, directory.resolve("host" + number), names, runsZooKeeperInNodes)));
        }
        publishNames();
        for (Host host : hosts) {
            for (ChildProcess process : host.processes()) {
                process.start();
            }
        }
        for (Host host : hosts) {
            Await.until(host + " is ready", START_TIMEOUT, () -> host.get("/ready").statusCode() == 200,
                    () -> host.node.tail(20));
        }
        Admin client = Admin.create(Map.of("bootstrap.servers", bootstrap(), "request.timeout.ms", 5_000));
        opened.push(() -> client.close(Duration.ZERO));
        admin = client;
        Await.until("three brokers run", START_TIMEOUT,
                () -> client.describeCluster().nodes().get().size() == Host.COUNT);
        startLoad();
    }

    private void startLoad() throws Exception {
        // The input has only two replicas, so that it can have an unclean election while the other topics have none.
        admin().createTopics(
                List.of(new NewTopic(RecordedLoad.INPUT, Map.of(0, List.of(1, 2), 1, List.of(2, 3), 2, List.of(3, 1))),
                        new NewTopic(RecordedLoad.OUTPUT, 1, (short) 3)))
                .all()
                .get();
        load = keep(new RecordedLoad(bootstrap(),
                hosts.stream().map(host -> new RecordedLoad.Member(host.name(), "01", host.http())).toList(), ""));
        hosts.getFirst().sql().run("CREATE TABLE probe (n UInt8) ENGINE = MergeTree ORDER BY n");
    }

    /** Begins a new history, with new tables and topics. A history keeps every answer, so one of an hour would not fit into memory. */
    void replaceLoad() throws Exception {
        opened.remove(load());
        load().close();
        clients("default").getFirst().run("DROP DATABASE " + RecordedLoad.DATABASE + " SYNC");
        List<String> topics = List.of(RecordedLoad.INPUT, RecordedLoad.OUTPUT);
        admin().deleteTopics(topics).all().get();
        Await.until("the topics are gone", START_TIMEOUT,
                () -> Collections.disjoint(topics, admin().listTopics().names().get()));
        startLoad();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public String bootstrap() {
        return hosts.getFirst().bootstrap();
    }

    @Override
    public String address() {
        return network.testAddress();
    }

    @Override
    public int freePort() {
        return ports.next();
    }

    @Override
    public List<URI> nodeAddresses() {
        return hosts.stream().map(Host::http).toList();
    }

    @Override
    public ChildProcess program(String name, List<String> command) {
        ChildProcess program = new ChildProcess(name, command, directory.resolve(name + ".out"));
        // The hosts end with this process by themselves, but these programs would outlive a run that is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(program::abandon, "abandon-" + name));
        opened.push(() -> {
            if (program.isAlive()) {
                program.stop(STOP_TIMEOUT);
            }
        });
        return program;
    }

    @Override
    public ChildProcess tool(String... arguments) {
        return program(arguments[0] + "-" + opened.size(),
                Stream.concat(Stream.of(Distribution.find().script().toString()), Stream.of(arguments)).toList());
    }

    /** Writes the file in place, because each host has mounted it. */
    void publishNames() throws IOException {
        Files.writeString(names,
                hosts.stream()
                        .map(host -> host.namedAddress() + " " + host.name() + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
    }

    Admin admin() {
        return Objects.requireNonNull(admin);
    }

    RecordedLoad load() {
        return Objects.requireNonNull(load);
    }

    List<Host> allBut(Host host) {
        return hosts.stream().filter(other -> other.number != host.number).toList();
    }

    @Override
    public void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
