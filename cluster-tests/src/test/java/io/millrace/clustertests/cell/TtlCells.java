package io.millrace.clustertests.cell;

import io.millrace.clustertests.oracle.ConstantReaders;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Faults while a TTL rewrites one part and drops another, with a reader on every replica. */
final class TtlCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TABLE = "expiring";

    private TtlCells() {}

    static List<Cell> all() {
        return Stream.of("merge.1.after", "merge.3.after", "drop.1.after", "drop.2.after")
                .map(failpoint -> new Cell("TTL." + failpoint, "kill -9 at " + failpoint + " while a TTL is applied",
                        false, (rig, random) -> killed(rig, random, failpoint)))
                .toList();
    }

    private static void killed(Rig rig, RandomGenerator random, String failpoint) throws Exception {
        Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
        victim.sql()
                .run("CREATE TABLE " + TABLE
                        + " (sequence UInt64, day Date) ENGINE = MergeTree PARTITION BY sequence % 2 ORDER BY sequence TTL day");
        rig.stopMerges(); // so that only the TTL reaches the failpoint
        for (Node node : rig.nodes()) {
            node.sql().run("SYSTEM STOP TTL MERGES " + TABLE);
            node.sql().run("SYSTEM START MERGES " + TABLE);
        }
        // All odd rows are expired, and half of the even ones.
        victim.sql()
                .run("INSERT INTO " + TABLE
                        + " SETTINGS insert_quorum = 2 SELECT number, if(number % 4 = 0, today() + 10, today() - 10) FROM numbers(1000)");
        try (ConstantReaders readers = new ConstantReaders(rig.nodes(), TABLE, row -> row % 4 != 0, rig::violated)) {
            readers.awaitAnswers();
            MergeCells.dieIn(rig, victim, "ALTER TABLE " + TABLE + " MATERIALIZE TTL", failpoint);
            rig.comeBack(victim);
            for (Node node : rig.nodes()) {
                node.sql().run("SYSTEM START TTL MERGES " + TABLE);
            }
            for (Node node : rig.nodes()) {
                Await.untilRight(node + " has exactly the rows that are not expired", TIMEOUT,
                        () -> node.sql()
                                .number("SELECT count() = 250 AND uniqExactIf(sequence, sequence % 4 = 0) = 250 FROM "
                                        + TABLE) == 1,
                        () -> node.explain(20));
            }
            IdenticalReplicas.check(rig.nodes(), "default", TABLE);
            readers.awaitAnswers();
        }
        victim.sql().run("DROP TABLE " + TABLE + " SYNC");
    }
}
