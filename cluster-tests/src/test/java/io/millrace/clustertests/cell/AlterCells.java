package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/** Changes of tables while Kafka fills them. */
final class AlterCells {
    private static final String TARGET = "ALTER TABLE " + Rig.TABLE + " ";
    private static final String SOURCE = "ALTER TABLE " + Rig.QUEUE + " ";

    private AlterCells() {}

    static List<Cell> all() {
        return List.of(new Cell("O12", "ALTER of the Kafka table and its target, with one node late and one killed",
                false, AlterCells::altered),
                new Cell("O13", "a view is created while a node is away; it returns and learns of the view late", true,
                        AlterCells::missedView));
    }

    private static void missedView(Rig rig, RandomGenerator random) throws Exception {
        Node away = rig.owner(random.nextInt(Rig.PARTITIONS));
        Node first = rig.others(away).getFirst();
        rig.settle();
        first.sql().run("CREATE TABLE missed_rows (sequence UInt64) ENGINE = MergeTree ORDER BY sequence");
        long rowsBefore = Rig.rows(first);
        Rig.arm(away, "ddl.3.before=pause:120000");
        away.process().suspend();
        rig.fired();
        first.sql().run("CREATE MATERIALIZED VIEW missed TO missed_rows AS SELECT sequence FROM " + Rig.QUEUE);
        away.process().resume();
        rig.awaitHeld(away, "ddl.3.before");
        rig.awaitOwners(rig.nodes());
        rig.resume();
        Thread.sleep(5_000); // time for blocks that must not be committed
        Rig.disarm(away, "ddl.3.before");
        rig.settle();
        first.sql().run("SYSTEM SYNC REPLICA missed_rows");
        assertThat(first.sql().number("SELECT count() FROM missed_rows")).isEqualTo(Rig.rows(first) - rowsBefore)
                .isPositive();
        first.sql().run("DROP TABLE missed, missed_rows SYNC");
    }

    /** Leaves the definitions as they were. */
    private static void altered(Rig rig, RandomGenerator random) throws Exception {
        Node late = rig.owner(random.nextInt(Rig.PARTITIONS));
        Node first = rig.others(late).getFirst();
        Node victim = rig.others(late, first).getFirst();
        Rig.arm(late, "ddl.3.before=pause:1500@every");
        run(rig, first, TARGET + "MODIFY COLUMN sequence Int128, ADD COLUMN size UInt64 DEFAULT length(body)",
                SOURCE + "MODIFY COLUMN sequence String, ADD COLUMN extra Date FIRST",
                TARGET + "RENAME COLUMN size TO bytes, MODIFY COLUMN body Nullable(String)",
                SOURCE + "MODIFY SETTING kafka_poll_timeout_ms = 200");
        Rig.disarm(late, "ddl.3.before");
        Rig.arm(victim, "ddl.3.after=halt");
        run(rig, first,
                SOURCE + "MODIFY COLUMN sequence UInt64, DROP COLUMN extra, RESET SETTING kafka_poll_timeout_ms");
        rig.awaitHalt(victim, "ddl.3.after");
        // The dead node may have the only copy of a part, so the rewrite is not awaited.
        run(rig, first, TARGET
                + "DROP COLUMN bytes, MODIFY COLUMN sequence UInt64, MODIFY COLUMN body String DEFAULT '' SETTINGS alter_sync = 0",
                TARGET + "MODIFY COLUMN body REMOVE DEFAULT");
        rig.comeBack(victim);
    }

    private static void run(Rig rig, Node node, String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            node.sql().run(statement);
            rig.fired();
            rig.awaitProgress(node);
        }
    }
}
