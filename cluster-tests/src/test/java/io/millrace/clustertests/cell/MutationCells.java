package io.millrace.clustertests.cell;

import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Faults at the steps of a mutation. Only the victim merges the table, so that it is the executor. */
final class MutationCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String NOT_LOGGED = "mutate.1.before";
    private static final String PART_CHANGED = "mutate.3.after";
    private static final String FETCH_BEGINS = "follow.3.before";

    private MutationCells() {}

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (String failpoint : List.of(NOT_LOGGED, "mutate.1.after", "mutate.2.after", PART_CHANGED, "mutate.4.after",
                "mutate.5.after")) {
            cells.add(new Cell("U1." + failpoint, "kill -9 at " + failpoint + " of a mutation", false,
                    (rig, random) -> killed(rig, random, failpoint)));
        }
        cells.add(new Cell("U2", "the executor loses its disk with the only copy of a mutated part", false,
                MutationCells::wiped));
        return cells;
    }

    private static void killed(Rig rig, RandomGenerator random, String failpoint) throws Exception {
        Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
        String table = create(rig, victim, random);
        MergeCells.dieIn(rig, victim, "ALTER TABLE " + table + " UPDATE x = x + 1 WHERE 1, DELETE WHERE k % 2 = 1",
                failpoint);
        rig.resume();
        rig.comeBack(victim);
        finish(rig, table, failpoint.equals(NOT_LOGGED) ? "1000 0" : "500 500");
    }

    private static void wiped(Rig rig, RandomGenerator random) throws Exception {
        Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
        String table = create(rig, victim, random);
        rig.settle();
        rig.others(victim).forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:60000@every"));
        victim.sql().run("ALTER TABLE " + table + " UPDATE x = x + 1 WHERE 1");
        victim.sql().run("DELETE FROM " + table + " WHERE k % 2 = x SETTINGS lightweight_deletes_sync = 0");
        MergeCells.dieIn(rig, victim, "SYSTEM START MERGES " + table, PART_CHANGED);
        Cluster.deleteTree(victim.data());
        Files.createDirectories(victim.data());
        for (Node node : rig.others(victim)) {
            rig.awaitHeld(node, FETCH_BEGINS);
            Rig.disarm(node, FETCH_BEGINS);
            requireRows(rig, node, table, "500 500");
        }
        rig.resume();
        rig.comeBack(victim);
        finish(rig, table, "500 500");
    }

    private static String create(Rig rig, Node victim, RandomGenerator random) throws Exception {
        String table = "mutated_" + random.nextInt(1_000_000);
        victim.sql()
                .run("CREATE TABLE " + table
                        + " (k UInt32, x UInt32) ENGINE = MergeTree PARTITION BY intDiv(k, 100) ORDER BY k");
        victim.sql().run("INSERT INTO " + table + " SELECT number, 0 FROM numbers(1000)");
        for (Node node : rig.others(victim)) {
            node.sql().run("SYSTEM SYNC REPLICA " + table);
            node.sql().run("SYSTEM STOP MERGES " + table);
        }
        return table;
    }

    private static void finish(Rig rig, String table, String expected) throws Exception {
        // A mutation of another table may wait for a node that an earlier cell has stopped for good.
        String countOpen = "SELECT count() FROM system.mutations WHERE NOT is_done AND table = '" + table + "'";
        for (Node node : rig.nodes()) {
            node.sql().run("SYSTEM SYNC REPLICA " + table);
            Await.until("the mutations are done at " + node, TIMEOUT, () -> node.sql().number(countOpen) == 0,
                    () -> node.explain(20));
            node.sql().run("SYSTEM SYNC REPLICA " + table);
            requireRows(rig, node, table, expected);
        }
        IdenticalReplicas.check(rig.nodes(), "default", table);
        rig.nodes().getFirst().sql().run("DROP TABLE " + table + " SYNC");
    }

    private static void requireRows(Rig rig, Node node, String table, String expected) throws Exception {
        String found = node.sql().value("SELECT toString(count()) || ' ' || toString(sum(x)) FROM " + table);
        if (!found.equals(expected)) {
            rig.violated(node + " has count and sum " + found + " in " + table + ", expected " + expected);
        }
    }
}
