package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.MultiFault;
import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Views with POPULATE on two shards of two replicas, under a keyed stream, with a fault at each step of their jobs.
 * {@code -Djobs.only=TEXT} runs the faults whose names contain that text.
 */
@Tag("slow")
final class JobFaultsIT {
    private static final List<String> STEPS = List.of("job.1.after", "job.2.before", "job.3.before", "job.3.after",
            "job.4.after",
            "job.5.before", "job.5.after");
    private static final String COLUMNS = " (key UInt32, deleted UInt8, offset UInt64)";
    /** It has the rows of a key in one shard, in the order of their messages. */
    private static final String KEYED = "events";
    private static final String SCATTERED = "scattered";

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(ShardRig.spec("jobs"));

    /** @param around fires the fault, and runs the action that starts the job */
    private record Fault(String name, Around around) {}

    private interface Around {
        void fire(ShardRig rig, SeriesCell.Fault<ShardRig> start) throws Exception;
    }

    private static List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();
        for (String step : STEPS) {
            for (Blow blow : Blow.values()) {
                faults.add(new Fault(blow.at(step), (rig, start) -> {
                    Blow.lieInWait(rig, step);
                    start.fire(rig);
                    blow.strike(rig, step);
                }));
            }
        }
        for (MultiFault.Kind kind : MultiFault.Kind.values()) {
            faults.add(new Fault(CommitCells.name(kind) + " at a batch",
                    (rig, start) -> CommitCells.loseMulti(rig, MultiFault.of(kind, "/faulty/"), start)));
            faults.add(new Fault(CommitCells.name(kind) + " at the cut", (rig, start) -> {
                Blow.lieInWait(rig, "job.5.before");
                start.fire(rig);
                HeldSteps.awaitHeld(rig.nodes(), "job.5.before");
                CommitCells.loseMulti(rig, MultiFault.of(kind, "/cluster/jobs/"), _ -> rig.disarm("job.5.before"));
            }));
        }
        return faults.stream().filter(fault -> fault.name().contains(System.getProperty("jobs.only", ""))).toList();
    }

    @Test
    @Timeout(3_600)
    void eachMessageReachesEachTargetOnce() throws Exception {
        FIXTURE.cluster().startAll();
        try (ShardRig rig = new ShardRig(FIXTURE.cluster(), 1)) {
            rig.awaitNewRows();
            rig.addShardOfTwoReplicas();
            Pipelines.routeViews(rig.first().sql());
            assertThat(rig.rebalance("start").exitStatus()).isZero();
            List<Fault> faults = faults();
            assertThat(faults).isNotEmpty();
            for (int i = 0; i < faults.size(); i++) {
                meet(rig, faults.get(i), "d" + i, i % 3 == 2 ? SCATTERED : KEYED);
            }
        }
    }

    private static void meet(ShardRig rig, Fault fault, String database, String source) throws Exception {
        createTargets(rig.first().sql(), database, source);
        String create = "CREATE MATERIALIZED VIEW " + database + ".history TO " + database
                + ".fan POPULATE AS SELECT key, deleted, offset FROM default." + source + " SETTINGS wait_for_job = 0";
        fault.around().fire(rig, _ -> Thread.ofVirtual().start(() -> {
            try {
                rig.first().sql().run(create);
            } catch (IOException | InterruptedException e) {
                System.out
                        .println("the statement has lost its node, so only the job tells whether it has worked: " + e);
            }
        }));
        String job = "SELECT concat(status, ' ', waits_for, exception) FROM system.jobs WHERE database = '" + database
                + "'";
        Await.until("the job is done after " + fault.name(), ShardRig.TIMEOUT,
                () -> rig.first().sql().value(job).equals("done "));
        rig.awaitProgress(); // live rows follow
        rig.whileCalm(sent -> compare(rig.first().sql(), database, source, sent, fault.name()));
        rig.first().sql().run("DROP DATABASE " + database);
        System.out.println("exact after " + fault.name() + ", from " + source);
    }

    private static void createTargets(SqlClient sql, String database, String source)
            throws IOException, InterruptedException {
        String view = "CREATE MATERIALIZED VIEW $.%s ENGINE = %s ORDER BY key AS SELECT %s FROM $.fan %s";
        for (String statement : List.of("CREATE DATABASE $", "CREATE TABLE $.fan" + COLUMNS + " ENGINE = Null",
                "CREATE TABLE $.plain" + COLUMNS
                        + " ENGINE = ReplicatedMergeTree('/faulty/$/{shard}', '{replica}') ORDER BY key",
                "CREATE TABLE $.spread AS $.plain ENGINE = Distributed(default, $, plain, offset)",
                "CREATE MATERIALIZED VIEW $.to_plain TO $.spread AS SELECT * FROM $.fan",
                view.formatted("sums", "SummingMergeTree", "key, count() AS c, sum(offset) AS s", "GROUP BY key"),
                view.formatted("states", "AggregatingMergeTree", "key, countState() AS c, sumState(offset) AS s",
                        "GROUP BY key"))) {
            sql.run(statement.replace("$", database));
        }
        if (source.equals(KEYED)) {
            sql.run(view.formatted("latest", "ReplacingMergeTree", "*", "").replace("$", database));
        }
    }

    private static void compare(SqlClient sql, String database, String source, ChangeHistory sent, String fault)
            throws IOException, InterruptedException {
        Map<String, String> totalsByTable = Map.of("plain", "count(), sum(offset)", "sums", "sum(c), sum(s)", "states",
                "countMerge(c), sumMerge(s)");
        for (Map.Entry<String, String> table : totalsByTable.entrySet()) {
            Map<Integer, List<Long>> totals = sql
                    .rows("SELECT key, " + table.getValue() + " FROM cluster(default, " + database + "."
                            + table.getKey() + ") GROUP BY key")
                    .stream()
                    .collect(Collectors.toMap(row -> Integer.valueOf(row.getFirst()),
                            row -> row.stream().skip(1).map(Long::valueOf).toList()));
            assertThat(totals).as("%s after %s", table.getKey(), fault).isEqualTo(sent.totals());
        }
        if (source.equals(KEYED)) {
            List<ChangeHistory.Latest> rows = sql
                    .rows("SELECT key, offset FROM cluster(default, " + database + ".latest) FINAL WHERE NOT deleted")
                    .stream()
                    .map(row -> new ChangeHistory.Latest(Integer.parseInt(row.getFirst()),
                            Long.parseLong(row.getLast())))
                    .toList();
            assertThat(sent.judgeLatest(rows, sent.ends())).as("latest after %s", fault).isEmpty();
        }
    }
}
