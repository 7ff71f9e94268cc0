package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Ownership;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Kill -9 while dead letters are committed, and again while they are replayed. */
final class PoisonCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int TOPIC_PARTITIONS = 6;
    /** Every fifth cannot be parsed, and every fifth breaks a constraint. */
    private static final int MESSAGES = 600;

    private PoisonCells() {}

    static List<Cell> all() {
        return Stream.of("commit.3.before", "commit.3.after")
                .map(failpoint -> new Cell("D1." + failpoint,
                        "kill -9 at " + failpoint + " of dead letters and of their replay", false,
                        (rig, random) -> killed(rig, "poison_" + random.nextInt(1_000_000), failpoint)))
                .toList();
    }

    private static void killed(Rig rig, String table, String failpoint) throws Exception {
        create(rig, table);
        Await.until("all nodes share " + table, TIMEOUT,
                () -> Ownership.of(rig.nodes(), "default", table + "_queue")
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .distinct()
                        .count() == rig.nodes().size());
        rig.settle(); // the next commit is one of this table
        Node victim = rig.nodes().getLast();
        SqlClient sql = rig.nodes().getFirst().sql();
        Rig.arm(victim, failpoint + "=halt");
        try (Messages messages = new Messages(rig.cluster().bootstrap(), table)) {
            for (int id = 0; id < MESSAGES; id++) {
                messages.send(id % TOPIC_PARTITIONS, id % 5 == 0 ? "broken " + id : Integer.toString(id));
            }
            messages.flush();
        }
        rig.awaitHalt(victim, failpoint);
        rig.comeBack(victim);
        String letters = "system.dead_letter_queue WHERE table = '" + table + "_queue'";
        awaitOnce(rig, "id", table, MESSAGES / 5 * 3);
        awaitOnce(rig, "raw_message", letters, MESSAGES / 5 * 2);
        Await.untilRight("the letters are in their topic", TIMEOUT,
                () -> sql.number("SELECT uniqExact(raw_message) FROM "
                        + table + "_out SETTINGS stream_like_engine_allow_direct_select = 1") == MESSAGES / 5 * 2);

        sql.run("ALTER TABLE " + table + " DROP CONSTRAINT picky");
        String replay = "SYSTEM REPLAY DEAD LETTERS " + table + "_queue";
        Rig.arm(victim, failpoint + "=halt");
        assertThatThrownBy(() -> victim.sql().run(replay)).isInstanceOf(IOException.class)
                .isNotInstanceOf(SqlException.class);
        rig.awaitHalt(victim, failpoint);
        rig.comeBack(victim);
        assertThat(sql.run(replay).split("\t", -1)).startsWith(
                Integer.toString(failpoint.endsWith("after") ? 0 : MESSAGES / 5), Integer.toString(MESSAGES / 5));
        awaitOnce(rig, "id", table, MESSAGES / 5 * 4);

        rig.resume();
        sql.run("TRUNCATE TABLE system.dead_letter_queue");
        awaitOnce(rig, "raw_message", letters, 0);
        sql.run("DROP TABLE " + table + "_out_mv");
        sql.run("DROP TABLE " + table + "_out");
        KafkaCells.dropTables(rig, table);
    }

    private static void create(Rig rig, String name) throws Exception {
        Topics.create(rig.cluster().bootstrap(), name, TOPIC_PARTITIONS);
        Topics.create(rig.cluster().bootstrap(), name + "_out", 1);
        SqlClient sql = rig.nodes().getFirst().sql();
        for (String statement : List.of(
                "CREATE TABLE @ (id UInt64, CONSTRAINT picky CHECK id % 5 != 1) ENGINE = MergeTree ORDER BY id",
                "CREATE TABLE @_queue (id UInt64) ENGINE = Kafka('{broker}', '@', '@', 'CSV')"
                        + " SETTINGS kafka_flush_interval_ms = 500, kafka_handle_error_mode = 'dead_letter_queue'",
                "CREATE TABLE @_out (raw_message String) ENGINE = Kafka('{broker}', '@_out', '@_out', 'RawBLOB')",
                "CREATE MATERIALIZED VIEW @_out_mv TO @_out AS SELECT raw_message FROM system.dead_letter_queue",
                "CREATE MATERIALIZED VIEW @_mv TO @ AS SELECT id FROM @_queue SETTINGS materialized_view_error_mode = 'dead_letter_queue'")) {
            sql.run(statement.replace("@", name));
        }
    }

    private static void awaitOnce(Rig rig, String column, String from, int count) throws InterruptedException {
        for (Node node : rig.nodes()) {
            Await.untilRight(node + " has " + count + " different rows in " + from, TIMEOUT,
                    () -> node.sql()
                            .rows("SELECT count(), uniqExact(" + column + ") FROM " + from)
                            .getFirst()
                            .equals(Collections.nCopies(2, Integer.toString(count))),
                    () -> node.explain(20));
        }
    }
}
