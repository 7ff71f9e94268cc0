package io.millrace.clustertests.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.millrace.clustertests.manual.Script;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Commands;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The image, and the services of {@code deploy/compose.yaml}. */
@Tag("slow")
final class ContainersIT {
    private static final Path SOURCES = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolveSibling("deploy");
    /** An archive; empty for a quick one that the test makes. Whoever names one wants to know why it cannot be run here. */
    private static final String IMAGE = System.getProperty("containers.image", "");
    private static final int EVENTS = Integer.getInteger("containers.events", 20_000);
    private static final int KILLS = Integer.getInteger("containers.kills", 1);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration INGEST_TIMEOUT = Duration.ofSeconds(90 + EVENTS / 10_000);
    private static final List<String> TABLES = List.of("kafka_to_events_mv", "kafka_user_events", "user_events");
    private static final List<AutoCloseable> OPEN = new ArrayList<>();
    private static final long START_NS = System.nanoTime();

    private static final Map<String, Container> CONTAINERS = new LinkedHashMap<>();
    private static final Map<String, SqlClient> NODES = new LinkedHashMap<>();
    private static ComposeFile compose;
    private static Image image;
    private static Network network;
    private static Path directory;

    private static void say(String what) {
        System.out.printf("containers: %3d s  %s%n", (System.nanoTime() - START_NS) / 1_000_000_000, what);
    }

    @BeforeAll
    static void startServices() throws Exception {
        directory = SOURCES.resolveSibling("cluster-tests/target/containers");
        if (Files.exists(directory)) {
            Commands.run("rm", "-rf", directory.toString());
        }
        Files.createDirectories(directory);
        String missing = Requirements.missing(directory);
        if (!missing.isEmpty()) {
            say("skipped: " + missing);
            assertThat(IMAGE).as(missing).isEmpty();
            abort(missing);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(ContainersIT::abandon, "abandon-containers"));
        image = Image.unpack(archive(), directory.resolve("image"));
        compose = ComposeFile.read(SOURCES.resolve("compose.yaml"));
        List<Service> services = compose.services().stream().map(Substitutes::of).toList();
        network = new Network(directory, services.stream().map(Service::hostname).toList());
        OPEN.add(network);
        for (Service service : services) {
            CONTAINERS.put(service.name(), new Container(service, image, network, SOURCES, directory));
            if (service.name().startsWith("millrace")) {
                PublishedPort port = new PublishedPort(network.namespace(service.hostname()), 8123);
                OPEN.add(port);
                NODES.put(service.name(), new SqlClient(port.http(), "default").as("default", "default"));
            }
        }
        // all at once, as docker compose does: who comes first finds nobody
        for (Container container : CONTAINERS.values()) {
            if (!container.toString().equals("producer")) {
                container.start();
            }
        }
        say("started: " + String.join(", ", CONTAINERS.keySet()) + "; what they print is in " + directory);
    }

    private static Path archive() throws IOException, InterruptedException {
        if (!IMAGE.isEmpty()) {
            say("the image is " + IMAGE);
            return Path.of(IMAGE);
        }
        say("building the image, without its AOT cache");
        Path base = directory.resolve("base");
        Path archive = directory.resolve("image.tar");
        Commands.run("bash", Commands.script(ContainersIT.class, "base"), base.toString());
        Commands.run(SOURCES.resolve("image/build").toString(), "--base", base.toString(), "--output",
                archive.toString(), "--quick");
        return archive;
    }

    @Test
    @Timeout(900)
    void theTutorialRunsOnThreeContainersAndAKillLosesNothing() throws Exception {
        for (Map.Entry<String, SqlClient> node : NODES.entrySet()) {
            Await.until(node.getKey() + " has the tables of the first start", START_TIMEOUT,
                    () -> node.getValue().run("SHOW TABLES").lines().toList().equals(TABLES),
                    () -> tail(node.getKey()));
        }
        say("every node has the tables of create_tables.sql");
        assertThat(Commands.run(inside("millrace1", compose.service("millrace1").healthCheck()))).isEmpty();
        assertThat(countPrinted("Running statement ")).as("statements that were run, on all nodes").isEqualTo(6);
        assertThat(CONTAINERS.get("millrace1").printed()).doesNotContain("is no volume");
        if (Files.isDirectory(image.root().resolve("opt/millrace/aot"))) {
            assertThat(countPrinted("AOT cache")).as("complaints about the AOT cache").isZero();
        }

        assertThat(CONTAINERS.get("prometheus").awaitEnd()).isZero();
        assertThat(CONTAINERS.get("prometheus").printed().lines()).hasSize(NODES.size())
                .allMatch(line -> line.matches("millrace\\d:8123 tells [1-9]\\d* numbers"));
        assertThat(CONTAINERS.get("grafana").printed().lines()).containsExactly("/etc/grafana/dashboards/millrace.json",
                "http://prometheus:9090");

        int part = EVENTS / (KILLS + 1);
        produce(0, part);
        for (int i = 1; i <= KILLS; i++) {
            Container victim = CONTAINERS.get("millrace" + ((i - 1) % NODES.size() + 1));
            victim.kill();
            say(victim + " is killed");
            produce(i * part, part);
            victim.start();
        }
        long rows = (long) part * (KILLS + 1);
        Script script = Script.read("streaming_pipeline.sql", "", "");
        List<String> answers = new ArrayList<>();
        for (Map.Entry<String, SqlClient> node : NODES.entrySet()) {
            SqlClient sql = node.getValue();
            Await.until(node.getKey() + " has all " + rows + " rows", INGEST_TIMEOUT,
                    () -> sql.run(script.get("reader count")).equals(rows + "\n"), () -> tail(node.getKey()));
            answers.add(sql.run(script.get("reader actions"))
                    + sql.run("SELECT sum(UserID), uniqExact(EventDate) FROM user_events"));
        }
        assertThat(answers).hasSize(NODES.size()).containsOnly(answers.getFirst());
        say("every node has all " + rows + " rows; by action:\n" + answers.getFirst());
        stopsInOrderAndKeepsItsTables(rows);
        twoOfOneName();
    }

    private static void stopsInOrderAndKeepsItsTables(long rows) throws Exception {
        Container node = CONTAINERS.get("millrace3");
        node.stop();
        assertThat(node.printed().lines()).anyMatch(line -> line.endsWith("NodeServer: Stopped"));
        node.start();
        Await.until("millrace3 is back with its rows", START_TIMEOUT,
                () -> NODES.get("millrace3").number("SELECT count() FROM user_events") == rows);
        assertThat(countPrinted("Running statement ")).as("statements that were run, on all nodes").isEqualTo(6);
        say("a node that is stopped stops in order, and is back with its rows");
    }

    @Test
    void aVolumeThatCannotBeWrittenIsToldWithWhatToDo() throws Exception {
        Service node = compose.service("millrace1");
        assertThat(refusal(node.withBinds(List.of()))).contains("is no volume", "-v millrace:/var/lib/millrace");
        assertThat(refusal(node.withBinds(List.of("./compose:/var/lib/millrace:ro")))).contains("cannot be written by",
                "chown -R 10001 ");
    }

    /** Of a node on a host that has no other. */
    private static String refusal(Service node) throws Exception {
        Container container = new Container(node.copiedTo("producer").withBinds(node.binds()), image, network, SOURCES,
                directory);
        String before = container.printed();
        assertThat(container.start().awaitEnd()).isEqualTo(1);
        return container.printed().substring(before.length());
    }

    /** The older one stops, and says why. */
    private static void twoOfOneName() throws Exception {
        Container older = CONTAINERS.get("millrace2");
        Container copy = new Container(compose.service("millrace2").copiedTo("producer"), image, network, SOURCES,
                directory);
        CONTAINERS.put("millrace2-copy", copy);
        copy.start();
        assertThat(older.awaitEnd()).as("exit status").isEqualTo(3);
        assertThat(older.printed()).contains("another process has started as node millrace2",
                "give each its own name");
        say("of two containers of one name the older stops");
    }

    /** By the compose file's own command, but for how many and how fast. */
    private static void produce(int from, int events) throws Exception {
        Service producer = compose.service("producer");
        List<String> command = new ArrayList<>(producer.command());
        command.set(command.indexOf("--events") + 1, Integer.toString(events));
        command.set(command.indexOf("--rate") + 1, "0");
        command.addAll(List.of("--from", Integer.toString(from)));
        Container container = new Container(producer.withCommand(command), image, network, SOURCES, directory);
        // docker compose would start it again until the broker is there
        Await.until("events are sent", START_TIMEOUT, () -> container.start().awaitEnd() == 0, () -> tail("producer"));
        say("sent: " + events + " events");
    }

    private static List<String> inside(String service, List<String> command) {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", network.namespace(service), "chroot",
                image.root().toString()));
        words.addAll(command);
        return words;
    }

    private static long countPrinted(String text) throws IOException {
        long count = 0;
        for (Container container : CONTAINERS.values()) {
            count += container.printed().lines().filter(line -> line.contains(text)).count();
        }
        return count;
    }

    private static String tail(String service) {
        try {
            List<String> lines = CONTAINERS.get(service).printed().lines().toList();
            return "the end of what it printed:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
        } catch (IOException e) {
            return "it cannot be read what it printed: " + e;
        }
    }

    @AfterAll
    static void stopServices() throws Exception {
        for (Container container : CONTAINERS.values()) {
            if (container.isAlive()) {
                container.kill();
            }
        }
        for (AutoCloseable each : OPEN.reversed()) {
            each.close();
        }
        OPEN.clear();
        if (image != null) {
            Commands.run("rm", "-rf", directory.resolve("image").toString(), directory.resolve("base").toString(),
                    directory.resolve("image.tar").toString());
        }
    }

    /** When the test's own process is ended: containers end by themselves then, and leave the network. */
    private static void abandon() {
        for (AutoCloseable each : OPEN.reversed()) {
            try {
                each.close();
            } catch (Exception e) {
                System.err.println("containers: " + e);
            }
        }
    }
}
