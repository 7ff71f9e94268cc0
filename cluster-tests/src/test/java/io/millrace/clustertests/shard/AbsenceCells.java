package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.util.ArrayList;
import java.util.List;

/** A shard or a replica is away and comes back, and statements ON CLUSTER meet a crash. */
final class AbsenceCells {
    private static final int ROWS = 1_000;
    private static final String ORDER = "ALTER TABLE counters ON CLUSTER default UPDATE n = n + 1 WHERE 1"
            + " SETTINGS distributed_ddl_task_timeout = 0";
    private static final List<String> ORDER_STEPS = List.of("order.2.after", "mutate.1.after", "order.3.after",
            "order.4.after", "order.5.before", "order.5.after");

    private AbsenceCells() {}

    static List<SeriesCell<ShardRig>> all() {
        List<SeriesCell<ShardRig>> cells = new ArrayList<>(List.of(
                new SeriesCell<>("S7.killed", "a whole shard is killed, and comes back", rig -> shardAway(rig, true)),
                new SeriesCell<>("S7.paused", "a whole shard stands still, and goes on", rig -> shardAway(rig, false)),
                new SeriesCell<>("S7.replica", "a replica is drained and killed; the other takes over",
                        AbsenceCells::replicaAway)));
        for (String step : ORDER_STEPS) {
            cells.add(new SeriesCell<>("S8." + step, Blow.KILL.at(step) + " of an UPDATE ON CLUSTER",
                    rig -> duringOrder(rig, step)));
        }
        return cells;
    }

    private static void shardAway(ShardRig rig, boolean isKilled) throws Exception {
        SqlClient sql = rig.first().sql();
        createCounters(sql);
        Node away = rig.shard("02").getFirst();
        if (isKilled) {
            away.process().kill();
        } else {
            away.process().suspend();
        }
        rig.fired();
        assertThatThrownBy(() -> sql.run("SELECT count() FROM events_all")).isInstanceOf(SqlException.class)
                .hasMessageContaining("02");
        assertThatThrownBy(() -> sql.run("INSERT INTO counters_all SELECT number, 100 FROM numbers(100)"))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("02");
        Await.until("a consumer says which shard it waits for", ShardRig.TIMEOUT,
                () -> sql.number("SELECT countIf(state_reason LIKE '%shard 02%')"
                        + " FROM clusterAllReplicas(default, system.kafka_consumers)"
                        + " SETTINGS skip_unavailable_shards = 1") > 0);
        sql.run(ORDER);
        rig.heal();
        requireCountedOnce(sql);
    }

    private static void replicaAway(ShardRig rig) throws Exception {
        Node away = rig.shard("01").getLast();
        rig.cluster().run(ShardRig.TIMEOUT, "admin", "--port", Integer.toString(away.ports().rpc()), "drain");
        away.process().kill();
        rig.fired();
        rig.awaitProgress();
    }

    private static void duringOrder(ShardRig rig, String step) throws Exception {
        SqlClient sql = rig.first().sql();
        createCounters(sql);
        Blow.lieInWait(rig, step);
        sql.run(ORDER);
        Blow.KILL.strike(rig, step);
        requireCountedOnce(sql);
    }

    private static void createCounters(SqlClient sql) throws Exception {
        sql.run("CREATE TABLE counters (id UInt64, n UInt64) ENGINE = MergeTree ORDER BY id");
        sql.run("CREATE TABLE counters_all AS counters ENGINE = Distributed(default, default, counters, id)");
        sql.run("INSERT INTO counters_all SELECT number, 0 FROM numbers(" + ROWS + ")");
    }

    /** A later mutation that all have done shows that nothing of the first is still to come. */
    private static void requireCountedOnce(SqlClient sql) throws Exception {
        sql.run("ALTER TABLE counters ON CLUSTER default UPDATE n = n * 10 WHERE 1 SETTINGS mutations_sync = 2");
        Await.until("each row is updated once", ShardRig.TIMEOUT,
                () -> sql.run("SELECT n, count() FROM counters_all GROUP BY n").equals("10\t" + ROWS + "\n"));
        sql.run("DROP TABLE counters_all");
        sql.run("DROP TABLE counters SYNC");
    }
}
