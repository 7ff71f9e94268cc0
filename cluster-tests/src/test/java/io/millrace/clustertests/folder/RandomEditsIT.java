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
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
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
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Random random = new Random(SEED);
    private Cluster cluster;
    private List<Node> nodes;

    @Test
    @Timeout(86_400)
    void definitionsEqualTheFilesAndRowsTheModel() throws Exception {
        ClusterFixture.run(TwoShards.spec("random-edits", "test:\n  failpoints: true\n"), started -> {
            cluster = started;
            nodes = TwoShards.start(cluster);
            Topics.create(cluster.bootstrap(), EditedFolder.TOPIC, 4);
            Report report = new Report("random-edits-seed-" + SEED);
            try (EditedFolder folder = new EditedFolder(cluster, random, Duration.ofMillis(150))) {
                int allKillCount = 0;
                for (int i = 0; i < EDITS; i++) {
                    folder.startLoad();
                    String edit = folder.edit();
                    int killCount = applyWithKills(folder);
                    report.add(edit, "two shards", killCount, folder.stopAndCompare("after " + edit), "passed");
                    allKillCount += killCount;
                }
                assertThat(allKillCount).as("kills").isPositive();
            }
        });
    }

    /** Runs the command until it succeeds. Each run gets through one step at most. Returns the number of kills. */
    private int applyWithKills(EditedFolder folder) throws Exception {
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
            ChildProcess apply = folder.startApply(nodes.indexOf(node));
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
}
