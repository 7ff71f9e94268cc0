package io.millrace.clustertests.hosts;

import io.millrace.clustertests.load.RecordedLoad;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.sql.Login;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One host with its processes. The brokers and the test reach it at an address that stays. Nodes and ZooKeeper's servers reach it by its
 * name, whose address may change. Owned by one thread, but for what does not change.
 */
final class Host implements AutoCloseable {
    static final int COUNT = 3;
    static final int INTERSERVER_PORT = 9009;
    static final int ZOOKEEPER_PORT = 2181;
    static final int BROKER_PORT = 9092;
    static final Path FAKETIME = Path.of("/usr/lib",
            System.getProperty("os.arch").replace("amd64", "x86_64") + "-linux-gnu", "faketime/libfaketimeMT.so.1");

    /** From 1. It is also the id of its broker and of its ZooKeeper server. */
    final int number;
    final ChildProcess node;
    final ChildProcess broker;
    /** Empty if the node runs the server. */
    final Optional<ChildProcess> zooKeeper;

    private final Switch network;
    private final Path directory;
    private final Path disk;
    private final Namespace namespace;
    private final Distribution distribution = Distribution.find();
    private boolean hasMoved;

    /** @param names the file that the host has as {@code /etc/hosts} */
    Host(int number, Switch network, Path directory, Path names, boolean runsZooKeeperInNode)
            throws IOException, InterruptedException {
        this.number = number;
        this.network = network;
        this.directory = Files.createDirectories(directory);
        this.disk = Files.createDirectories(directory.resolve("disk"));
        namespace = new Namespace("fsfreeze --unfreeze '" + disk.toString().replace("'", "'\\''") + "'");
        network.plug(name(), namespace);
        namespace.run("""
                ip address add $1/24 dev eth0; ip address add $2/24 dev eth0; ip link set eth0 up
                mount --bind "$3" /etc/hosts
                truncate --size 2G "$4.image"; mkfs.ext4 -q -m 0 "$4.image"; mount -o loop "$4.image" "$4"; rm "$4.image"
                nft add table ip faults; nft 'add chain ip faults input { type filter hook input priority 0; }'
                nft 'add chain ip faults output { type filter hook output priority 0; }'""", address(), namedAddress(),
                names, disk);
        setClockAhead(Duration.ZERO);
        node = newNode(runsZooKeeperInNode);
        broker = newBroker();
        zooKeeper = runsZooKeeperInNode ? Optional.empty()
                : Optional.of(tool("zookeeper", 192, "io.millrace.deploy.zookeeper.ZooKeeperMain",
                        List.of("--id", Integer.toString(number), "--dir", directory.resolve("zookeeper").toString(),
                                "--servers",
                                ofEach(each -> "host" + each + ":2888:3888;0.0.0.0:" + ZOOKEEPER_PORT))));
    }

    private ChildProcess newNode(boolean runsZooKeeper) throws IOException {
        Path config = Files.writeString(directory.resolve("config.yaml"), """
                display_name: %s
                path: "%s"
                listen_host: 0.0.0.0
                interserver_http_host: %s
                zookeeper:
                  %s
                  node: [%s]
                users: {default: {no_password: 1}}
                macros: {broker: "%s"}
                """.formatted(name(), disk.resolve("data"), name(), runsZooKeeper ? "server_id: " + number : "",
                ofEach(each -> "{host: host" + each + "}"), bootstrap()));
        // NO_FAKE_STAT leaves the times of files real. To fake them, libfaketime takes a semaphore that a node shares with its
        // ZooKeeper server. A server that was killed while it held the semaphore would leave the node hanging.
        List<String> command = new ArrayList<>(List.of("env", "LD_PRELOAD=" + FAKETIME, "NO_FAKE_STAT=1",
                "FAKETIME_TIMESTAMP_FILE=" + directory.resolve("clock"),
                "FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"));
        command.addAll(distribution.command(512, false, List.of(), distribution.nodeMain(),
                List.of("server", "--config", config.toString())));
        return new ChildProcess(name(), namespace.entering(command), directory.resolve("node.log"));
    }

    private ChildProcess newBroker() {
        List<String> arguments = new ArrayList<>(
                List.of("--host", address(), "--dir", directory.resolve("kafka").toString()));
        Stream.of("node.id=" + number, "cluster.id=ThreeHostsOfMillraceAA",
                "controller.quorum.voters=" + ofEach(each -> each + "@" + addressOf(each) + ":" + (BROKER_PORT + 1)),
                "offsets.topic.replication.factor=3", "transaction.state.log.replication.factor=3",
                "replica.lag.time.max.ms=10000")
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return tool("broker", 384, "io.millrace.deploy.broker.BrokerMain", arguments);
    }

    private ChildProcess tool(String name, int heapMb, String mainClass, List<String> arguments) {
        return new ChildProcess(name + number, namespace.entering(distribution.command(heapMb, false,
                List.of("-Dlogback.configurationFile=io/millrace/deploy/logback-tools.xml",
                        "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"),
                mainClass, arguments)), directory.resolve(name + ".log"));
    }

    private static String ofEach(IntFunction<String> text) {
        return IntStream.rangeClosed(1, COUNT).mapToObj(text).collect(Collectors.joining(","));
    }

    String name() {
        return "host" + number;
    }

    String address() {
        return addressOf(number);
    }

    private String addressOf(int host) {
        return network.address(10 + host);
    }

    String namedAddress() {
        return network.address((hasMoved ? 30 : 20) + number);
    }

    String bootstrap() {
        return ofEach(each -> addressOf(each) + ":" + BROKER_PORT);
    }

    URI http() {
        return URI.create("http://" + address() + ":8123");
    }

    SqlClient sql() {
        return new SqlClient(http(), RecordedLoad.DATABASE).within(Duration.ofSeconds(10));
    }

    /** The answer to a GET request, whatever its status. */
    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return Login.OPEN.http()
                .send(HttpRequest.newBuilder(http().resolve(path)).timeout(Duration.ofSeconds(10)).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    boolean runsZooKeeperInNode() {
        return zooKeeper.isEmpty();
    }

    List<ChildProcess> processes() {
        return Stream.concat(Stream.of(node, broker), zooKeeper.stream()).toList();
    }

    /** Drops the packets from these hosts that fit a condition of nftables. */
    void dropFrom(List<Host> senders, String condition) throws IOException, InterruptedException {
        drop("input", "ip saddr " + addressesOf(senders) + " " + condition);
    }

    /** Drops the packets to these hosts that fit a condition of nftables. */
    void dropTo(List<Host> receivers, String condition) throws IOException, InterruptedException {
        drop("output", "ip daddr " + addressesOf(receivers) + " " + condition);
    }

    private void drop(String chain, String condition) throws IOException, InterruptedException {
        namespace.run("nft \"add rule ip faults $1 $2 drop\"", chain, condition);
    }

    private static String addressesOf(List<Host> hosts) {
        return hosts.stream()
                .map(host -> host.address() + ", " + host.namedAddress())
                .collect(Collectors.joining(", ", "{ ", " }"));
    }

    void dropNothing() throws IOException, InterruptedException {
        namespace.run("nft flush table ip faults");
    }

    /** The caller tells the hosts about the new address. */
    void changeNamedAddress() throws IOException, InterruptedException {
        String former = namedAddress();
        hasMoved = !hasMoved;
        namespace.run("ip address delete $1/24 dev eth0; ip address add $2/24 dev eth0", former, namedAddress());
    }

    /** Sets the clock of the node, and of the ZooKeeper server that it runs. */
    void setClockAhead(Duration lead) throws IOException {
        Files.move(Files.writeString(directory.resolve("clock.new"), "%+d%n".formatted(lead.toSeconds())),
                directory.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** While the disk is frozen, every write to it hangs. */
    void freezeDisk(boolean isFrozen) throws IOException, InterruptedException {
        namespace.run("fsfreeze $1 \"$2\"", isFrozen ? "--freeze" : "--unfreeze", disk);
    }

    /** Takes every block that is free. The command that fills the disk fails by design. */
    void fillDisk() throws IOException, InterruptedException {
        namespace.run("! fallocate --length 2G \"$1\"", disk.resolve("filler"));
    }

    void makeRoom() throws IOException, InterruptedException {
        namespace.run("rm \"$1\"", disk.resolve("filler"));
    }

    /** The namespace's end thaws the disk, without which a process that hangs on it could not be killed. */
    @Override
    public void close() throws IOException, InterruptedException {
        namespace.close();
        for (ChildProcess process : processes()) {
            if (process.isAlive()) {
                process.kill();
            }
        }
    }

    @Override
    public String toString() {
        return name();
    }
}
