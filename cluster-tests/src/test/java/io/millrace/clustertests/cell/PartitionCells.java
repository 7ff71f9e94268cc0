package io.millrace.clustertests.cell;

import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** kill -9 at the steps of the commands that move parts. */
final class PartitionCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String COMMITTED = "handover.3.after";
    private static final int ROWS = 20_000;

    private PartitionCells() {}

    static List<Cell> all() {
        return Stream.of("handover.1.before", "handover.1.after", "handover.2.after", COMMITTED, "handover.4.after")
                .map(failpoint -> new Cell("H1." + failpoint,
                        "kill -9 at " + failpoint + " of MOVE PARTITION and of ATTACH PARTITION", false,
                        (rig, random) -> duringHandovers(rig, random, failpoint)))
                .toList();
    }

    private static void duringHandovers(Rig rig, RandomGenerator random, String failpoint) throws Exception {
        Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
        String source = "moved_" + random.nextInt(1_000_000);
        String target = source + "_to";
        for (String table : List.of(source, target)) {
            victim.sql().run("CREATE TABLE " + table + " (n UInt64) ENGINE = MergeTree ORDER BY n");
        }
        victim.sql().run("INSERT INTO " + source + " SELECT 2 * number FROM numbers(" + ROWS / 2 + ")");
        rig.others(victim)
                .getFirst()
                .sql()
                .run("INSERT INTO " + source + " SELECT 2 * number + 1 FROM numbers(" + ROWS / 2 + ")");

        MergeCells.dieIn(rig, victim, "ALTER TABLE " + source + " MOVE PARTITION tuple() TO TABLE " + target,
                failpoint);
        rig.comeBack(victim);
        boolean isMoved = failpoint.compareTo(COMMITTED) >= 0;
        String full = isMoved ? target : source;
        awaitRows(rig, full, ROWS);
        awaitRows(rig, isMoved ? source : target, 0);

        victim.sql().run("ALTER TABLE " + full + " DETACH PARTITION ALL");
        awaitRows(rig, full, 0);
        String attach = "ALTER TABLE " + full + " ATTACH PARTITION ALL SETTINGS alter_sync = 2";
        MergeCells.dieIn(rig, victim, attach, failpoint);
        rig.comeBack(victim);
        victim.sql().run(attach);
        awaitRows(rig, full, ROWS);
        IdenticalReplicas.check(rig.nodes(), "default", full);
        for (String table : List.of(source, target)) {
            victim.sql().run("DROP TABLE " + table + " SYNC");
        }
    }

    private static void awaitRows(Rig rig, String table, int count) throws InterruptedException {
        String check = "SELECT count() = " + count + " AND uniqExact(n) = " + count + " FROM " + table;
        for (Node node : rig.nodes()) {
            Await.untilRight(node + " has " + count + " different rows of " + table, TIMEOUT,
                    () -> node.sql().number(check) == 1, () -> node.explain(15));
        }
    }
}
