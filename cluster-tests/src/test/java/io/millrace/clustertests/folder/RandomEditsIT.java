package io.millrace.clustertests.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.FailpointClient;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.TwoShards;
import io.millrace.clustertests.report.Report;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Makes every kind of edit to a folder in a random order, and applies each on two shards under load. At every step, a node or the client
 * is killed. After each edit the definitions must equal the files, and the rows a model.
 */
@Tag("slow")
final class RandomEditsIT {
    private static final long SEED = Long.getLong("folders.seed", 1);
    private static final int EDITS = Integer.getInteger("folders.edits", Edit.values().length);
    private static final String DATABASE = "shop";
    private static final String REFERENCE = "expected";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Random random = new Random(SEED);
    private final EditedSchema schema = new EditedSchema();
    private Cluster cluster;
    private List<Node> nodes;
    private Path folder;

    @Test
    @Timeout(86_400)
    void definitionsEqualTheFilesAndRowsTheModel() throws Exception {
        ClusterFixture.run(TwoShards.spec("random-edits", "test:\n  failpoints: true\n"), started -> {
            cluster = started;
            nodes = TwoShards.start(cluster);
            folder = Files.createDirectories(cluster.directory().resolve("folder"));
            Topics.create(cluster.bootstrap(), "events", 4);
            write();
            cluster.run(TIMEOUT, applyOn(nodes.getFirst()));
            nodes.getFirst().sql(DATABASE).run("INSERT INTO notes0 VALUES (1)");
            Report report = new Report("random-edits-seed-" + SEED);
            try (SteadyLoad load = new SteadyLoad(cluster.bootstrap(), nodes, DATABASE)) {
                for (Edit edit : edits()) {
                    load.start();
                    schema.make(edit);
                    write();
                    int killCount = applyWithKills();
                    load.stop();
                    requireRows(edit, load);
                    requireDefinitions(edit);
                    report.add(edit.toString(), "two shards", killCount, load.messageCount() + load.insertCount(),
                            "passed");
                }
            }
        });
    }

    /** Each kind comes once before any comes again. */
    private List<Edit> edits() {
        return Stream.generate(() -> {
            List<Edit> all = Arrays.asList(Edit.values());
            Collections.shuffle(all, random);
            return all;
        }).flatMap(List::stream).limit(EDITS).toList();
    }

    private void write() throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "name: shop\ndatabase: " + DATABASE + "\nvariables: {db: "
                + DATABASE + ", brokers: '" + cluster.bootstrap() + "'}\n");
        List<String> statements = new ArrayList<>(schema.statements());
        Collections.shuffle(statements, random);
        Files.writeString(folder.resolve("schema.sql"), "CREATE DATABASE ${db};\n" + String.join(";\n", statements));
    }

    private String[] applyOn(Node node) {
        return new String[] {"apply", folder.toString(), "--yes", "--allow-drop", "--port",
            Integer.toString(node.ports().http())};
    }

    /** Runs the command until it succeeds. Each run gets through one step at most. Returns the number of kills. */
    private int applyWithKills() throws Exception {
        for (int killCount = 0;; killCount++) {
            Node node = nodes.get(random.nextInt(nodes.size()));
            boolean killsClient = random.nextInt(3) == 0;
            // After a step, the node has not noted yet what that has settled. Before the second, it has.
            boolean isAfter = random.nextBoolean();
            String failpoint = isAfter ? "folder.4.after" : "folder.4.before";
            String action = killsClient ? "pause:600000" : "halt";
            try (FailpointClient failpoints = new FailpointClient(node.ports().rpc())) {
                failpoints.arm(failpoint + "=" + action + (isAfter ? "@1" : "@2"));
                // A last step has no second one behind it.
                failpoints.arm("folder.5.before=" + (!isAfter || random.nextInt(3) == 0 ? action : "pause:1"));
            }
            ChildProcess apply = cluster.tool(applyOn(node));
            apply.start();
            boolean killsInJob = !killsClient && random.nextBoolean();
            Await.until("apply has ended, or waits to be killed", TIMEOUT,
                    () -> !apply.isAlive() || (killsInJob && isJobRunning(node))
                            || (killsClient && isUnderWay(node)));
            if (apply.isAlive()) {
                (killsClient ? apply : node.process()).kill();
            }
            int status = apply.awaitExit(TIMEOUT);
            assertThat(apply.tail(200)).doesNotContain("Stop:", "Drift:", "mistake");
            if (status == 0 || killsClient) {
                try (FailpointClient failpoints = new FailpointClient(node.ports().rpc())) {
                    failpoints.disarm(failpoint);
                    failpoints.disarm("folder.5.before");
                }
            } else {
                Await.until(node.name() + " has ended; apply says " + apply.tail(20), Duration.ofSeconds(10),
                        () -> !node.process().isAlive());
                node.process().start();
                node.awaitReady(Cluster.START_TIMEOUT);
            }
            if (status == 0) {
                return killCount;
            }
        }
    }

    private static boolean isJobRunning(Node node) throws IOException, InterruptedException {
        return node.sql().number("SELECT count() FROM system.jobs WHERE status = 'running'") > 0;
    }

    /** Whether the statement has run for a second, as it does at a failpoint or in a job. */
    private static boolean isUnderWay(Node node) throws IOException, InterruptedException {
        return node.sql()
                .number("SELECT countIf(query = 'SYSTEM APPLY FOLDER' AND elapsed > 1) FROM system.processes") > 0;
    }

    private void requireRows(Edit edit, SteadyLoad load) throws InterruptedException {
        SqlClient sql = nodes.get(random.nextInt(nodes.size())).sql(DATABASE);
        for (EditedSchema.Expectation expected : schema.expectations(load.messageCount(), load.insertCount())) {
            AtomicLong answer = new AtomicLong(-1);
            Await.until("after " + edit + ", " + expected, Duration.ofMinutes(2), () -> {
                answer.set(sql.number(expected.query()));
                return answer.get() == expected.answer();
            }, () -> "it is " + answer);
        }
    }

    /** The reference is what the same statements make when a client sends them as they are. */
    private void requireDefinitions(Edit edit) throws IOException, InterruptedException {
        Node node = nodes.getFirst();
        node.sql().run("CREATE DATABASE " + REFERENCE);
        for (String statement : schema.statements()) {
            node.sql(REFERENCE)
                    .run(statement.replace("${db}", REFERENCE)
                            .replace("'${brokers}', 'events'", "'${brokers}', '" + REFERENCE + "'")
                            .replace("${brokers}", cluster.bootstrap()));
        }
        assertThat(definitionsOf(DATABASE, node)).as("after %s", edit).isEqualTo(definitionsOf(REFERENCE, node));
        node.sql().run("DROP DATABASE " + REFERENCE);
        node.sql().run("DROP FUNCTION " + REFERENCE + "_bonus");
        cluster.run(TIMEOUT, "plan", folder.toString(), "--check", "--port", Integer.toString(node.ports().http()));
    }

    /** The reference reads another topic, so the topics are left out. */
    private static List<String> definitionsOf(String database, Node node) throws IOException, InterruptedException {
        return node.sql()
                .rows("SELECT create_table_query FROM system.tables WHERE database = '" + database
                        + "' AND name NOT LIKE '.inner%' ORDER BY name")
                .stream()
                .map(row -> row.getFirst().replaceFirst("(Kafka\\([^,]*), [^,]*", "$1").replace(database, "DB"))
                .toList();
    }
}
