package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/mirrors --random}: random changes on two shards, while nodes and the Connect worker are killed. */
@Tag("slow")
final class RandomMirrorIT {
    private static final long SEED = Long.getLong("mirrors.seed", 1);
    private static final int ROUNDS = Integer.getInteger("mirrors.rounds", 12);
    private static final String DATABASE = "shop";

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture
            .laidOut(new Cluster.Spec("random-mirrors", 2, 4_000, 6_000, new Cluster.Faulty(false, 1, 1, "")));

    private final RandomGenerator random = new SplittableRandom(SEED);
    private final List<ChangingTable> tables = Stream.of("a", "b", "c")
            .map(name -> new ChangingTable(name, random))
            .toList();

    @Test
    @Timeout(7_200)
    void theMirrorEqualsItsSourceAtTheEnd() throws Exception {
        Cluster cluster = FIXTURE.cluster();
        ConnectWorker connect = new ConnectWorker(cluster);
        List<Node> nodes = startTwoShards(cluster);
        PostgreSql source = new PostgreSql(cluster);
        source.run(tables.stream().map(ChangingTable::create).collect(Collectors.joining()));
        connect.start(DATABASE, source, ConnectWorker.Encoding.JSON_WITH_SCHEMAS, Map.of());
        Mirror.create(cluster, DATABASE + ".public.*");
        Mirror mirror = new Mirror(new MirrorComparison(source, nodes.getFirst().sql(), DATABASE, true), _ -> true);
        mirror.awaitEqual("after the snapshot", Map.of());

        for (int round = 1; round <= ROUNDS; round++) {
            Map<String, String> answers = new HashMap<>();
            // Debezium reads keys and defaults from the catalog as it is then, so it must have sent what came before.
            for (ChangingTable table : tables) {
                ChangingTable.SchemaChange change = table.changeSchema();
                source.run(change.sql());
                answers.put(table.name(), change.answer());
                System.out.println(
                        "seed " + SEED + ", round " + round + ": " + change.sql().lines().findFirst().orElseThrow());
            }
            changeRows(source, random.nextInt(4));
            mirror.answer(answers);
            ChildProcess victim = nodes.get(random.nextInt(nodes.size())).process();
            boolean killsWorker = random.nextInt(3) == 0;
            victim.kill();
            if (killsWorker) {
                connect.kill();
            }
            System.out.println("killed " + victim.name() + (killsWorker ? " and the worker" : ""));
            changeRows(source, 3);
            victim.start();
            if (killsWorker) {
                connect.restart();
            }
            changeRows(source, 3);
            mirror.awaitEqual("after round " + round + " of seed " + SEED, answers);
        }
        for (Node node : nodes) {
            new Mirror(new MirrorComparison(source, node.sql(), DATABASE, true), _ -> true)
                    .awaitEqual("on " + node.name(), Map.of());
        }
    }

    private void changeRows(PostgreSql source, int batchCount) throws IOException, InterruptedException {
        for (int batch = 0; batch < batchCount; batch++) {
            source.run(Stream.generate(() -> tables.get(random.nextInt(tables.size())).changeRows())
                    .limit(40)
                    .collect(Collectors.joining()));
        }
    }

    /** The first has two replicas. */
    private static List<Node> startTwoShards(Cluster cluster) throws IOException, InterruptedException {
        cluster.startAll();
        Node second = cluster.spares().getFirst();
        Path config = second.directory().resolve("config.yaml");
        Files.writeString(config, Files.readString(config).replace("shard: \"01\"", "shard: \"02\""));
        second.process().start();
        second.awaitReady(Cluster.START_TIMEOUT);
        List<Node> nodes = Stream.concat(cluster.nodes().stream(), Stream.of(second)).toList();
        for (Node node : nodes) {
            Await.until(node.name() + " knows both shards", Programs.TIMEOUT,
                    () -> node.sql().number("SELECT uniqExact(shard_num) FROM system.clusters") == 2);
        }
        return nodes;
    }
}
