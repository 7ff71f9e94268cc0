package io.millrace.clustertests.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/** One node on a {@link VolatileDisk}: starts it, and lets its power fail while it starts or works. Owned by the test's thread. */
final class PowerRig {
    private static final int KILLED = 137;
    /** Most starts have fewer syncs than this, so the power can fail at any of them. */
    private static final int MAX_SYNCS_OF_START = 50;
    private static final int MAX_SYNCS_OF_LOAD = 500;

    private final Node node;
    private final VolatileDisk disk;
    private final SplittableRandom random;

    /** One call of a client, which is repeated until the node is gone. */
    interface Step {
        void run(RandomGenerator random) throws IOException, InterruptedException;
    }

    /** @param maxPauseMs the longest time between two steps */
    record Client(Step step, int maxPauseMs) {}

    PowerRig(Node node, Path library, boolean embedsZooKeeper, SplittableRandom random) throws IOException {
        this.node = node;
        this.random = random;
        disk = new VolatileDisk(library, node.data());
        node.process().addEnvironment(disk.environment(""));
        // The node has to create its directory, so that the name of that directory can be lost too.
        Path config = node.directory().resolve("config.yaml");
        String yaml = Files.readString(config).replace(node.data().toString(), node.data().resolve("node").toString());
        Files.writeString(config, embedsZooKeeper ? yaml.replaceFirst("(?m)^zookeeper:\n( .*\n)+", "") : yaml);
    }

    /** From the next start on, syncs of the paths that match a shell pattern have no effect. */
    void ignoreSyncs(String pattern) {
        node.process().addEnvironment(disk.environment(pattern));
    }

    void start() throws IOException, InterruptedException {
        node.process().start();
        node.awaitReady(Cluster.START_TIMEOUT);
    }

    /** Starts the node, and cuts the power at a random sync. If the start has fewer syncs, the power fails after it. */
    void failDuringStart(double keptShare) throws IOException, InterruptedException {
        disk.killAfter(random.nextInt(MAX_SYNCS_OF_START));
        node.process().start();
        Await.until("the node is killed or ready", Cluster.START_TIMEOUT,
                () -> !node.process().isAlive() || node.sql().value("SELECT 1").equals("1"));
        failNow(keptShare);
    }

    /** Runs each client in a thread of its own, and cuts the power at a random sync. */
    void failUnderLoad(List<Client> clients, double keptShare)
            throws IOException, InterruptedException, ExecutionException {
        disk.killAfter(random.nextInt(MAX_SYNCS_OF_LOAD));
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Client client : clients) {
                RandomGenerator own = random.split();
                running.add(threads.submit(() -> {
                    repeat(client, own);
                    return null;
                }));
            }
            try {
                node.process().awaitExit(Cluster.START_TIMEOUT);
            } finally {
                node.process().kill();
                for (Future<?> client : running) {
                    client.get();
                }
            }
        }
        failNow(keptShare);
    }

    private void repeat(Client client, RandomGenerator own) throws SqlException, InterruptedException {
        while (node.process().isAlive()) {
            try {
                client.step().run(own);
            } catch (SqlException refused) {
                throw refused;
            } catch (IOException _) {
                // The connection has broken with the kill. The workload has noted that the outcome is unknown.
                return;
            }
            Thread.sleep(own.nextInt(client.maxPauseMs() + 1));
        }
    }

    void failNow(double keptShare) throws IOException, InterruptedException {
        node.process().kill();
        assertEquals(KILLED, node.process().exitStatus(), "the node's exit status");
        disk.losePower(random.split(), keptShare);
    }
}
