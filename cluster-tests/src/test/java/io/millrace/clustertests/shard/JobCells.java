package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.MultiFault;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A fault at each step of each kind of job, on two shards of two replicas. */
final class JobCells {
    private static final String BEFORE_CUTOVER = "job.5.before";
    private static final List<String> OF_ALL = List.of("job.1.after", "job.3.before", "job.3.after", BEFORE_CUTOVER,
            "job.5.after");
    private static final List<String> OF_ROUNDS = List.of("job.2.before", "job.4.after");
    private static final List<String> OF_SHADOWS = List.of("job.2.before", "job.4.before", "job.4.after");
    private static final String NO_WAIT = " SETTINGS wait_for_job = 0";

    /** @param around fires the fault, and runs the action that starts the job */
    private record Fault(String name, String what, Around around) {}

    private interface Around {
        void fire(ShardRig rig, SeriesCell.Fault<ShardRig> start) throws Exception;
    }

    /** The turn differs from cell to cell, and chooses the tables. */
    private interface Work {
        void meet(ShardRig rig, Fault fault, int turn) throws Exception;
    }

    private JobCells() {}

    static List<SeriesCell<ShardRig>> all() {
        List<SeriesCell<ShardRig>> cells = new ArrayList<>();
        add(cells, "J1", "POPULATE from a table", faults(OF_ROUNDS, "/faulty/"),
                (rig, fault, turn) -> populate(rig, fault, turn, turn % 3 == 2 ? "scattered" : "events"));
        add(cells, "J2", "POPULATE from a topic", faults(List.of(), "/faulty/"),
                (rig, fault, turn) -> populate(rig, fault, turn, Pipelines.QUEUE));
        add(cells, "J3", "REBUILD", faults(OF_SHADOWS, "/cluster/jobs/"), JobCells::rebuild);
        add(cells, "J4", "REPROCESS from a topic", faults(OF_SHADOWS, "/cluster/jobs/"), JobCells::reprocessTopic);
        add(cells, "J5", "REPROCESS from a table, with CASCADE", faults(OF_SHADOWS, "/rebuilt/"),
                JobCells::reprocessTable);
        add(cells, "J6", "ROLLBACK",
                Stream.of("job.4.after", BEFORE_CUTOVER, "job.5.after").flatMap(JobCells::blowsAt).toList(),
                JobCells::rollBack);
        return cells;
    }

    private static void add(List<SeriesCell<ShardRig>> cells, String plan, String job, List<Fault> faults, Work work) {
        for (Fault fault : faults) {
            int turn = cells.size();
            cells.add(new SeriesCell<>(plan + "." + fault.name(), job + " meets " + fault.what(),
                    rig -> work.meet(rig, fault, turn)));
        }
    }

    /** @param ofBatch a path that a transaction of the job writes before its cutover */
    private static List<Fault> faults(List<String> ownSteps, String ofBatch) {
        List<Fault> faults = new ArrayList<>(
                Stream.concat(OF_ALL.stream(), ownSteps.stream()).sorted().flatMap(JobCells::blowsAt).toList());
        for (MultiFault.Kind kind : MultiFault.Kind.values()) {
            String name = CommitCells.name(kind);
            faults.add(new Fault("batch." + name, name + " at a batch",
                    (rig, start) -> loseMultiAfter(rig, "job.3.before", MultiFault.of(kind, ofBatch), start)));
            faults.add(new Fault("end." + name, name + " at its cutover or swap",
                    (rig, start) -> loseMultiAfter(rig, BEFORE_CUTOVER, MultiFault.of(kind, "/cluster/jobs/"), start)));
        }
        return faults;
    }

    private static Stream<Fault> blowsAt(String step) {
        return Stream.of(Blow.values())
                .map(blow -> new Fault(blow.name().toLowerCase(Locale.ROOT) + "." + step, blow.at(step),
                        (rig, start) -> {
                            Blow.lieInWait(rig, step);
                            start.fire(rig);
                            blow.strike(rig, step);
                        }));
    }

    private static void loseMultiAfter(ShardRig rig, String step, MultiFault fault, SeriesCell.Fault<ShardRig> start)
            throws Exception {
        Blow.lieInWait(rig, step);
        start.fire(rig);
        HeldSteps.awaitHeld(rig.nodes(), step);
        CommitCells.loseMulti(rig, fault, _ -> rig.disarm(step));
    }

    private static void populate(ShardRig rig, Fault fault, int turn, String source) throws Exception {
        RollUps tables = new RollUps("d" + turn, !source.equals("scattered"));
        tables.create(rig.first().sql(), "Null");
        runJob(rig, fault, tables.feed(source, true) + NO_WAIT);
        compareAndDrop(rig, tables);
    }

    /** The view comes late, so only the job can give the tables their history. */
    private static void reprocessTable(ShardRig rig, Fault fault, int turn) throws Exception {
        String source = turn % 3 == 2 ? "scattered" : "events";
        RollUps tables = new RollUps("d" + turn, source.equals("events"));
        tables.create(rig.first().sql(), "MergeTree PARTITION BY key % 2 ORDER BY key");
        rig.first().sql().run(tables.feed(source, false));
        rig.awaitProgress();
        runJob(rig, fault, "REPROCESS VIEW " + tables.database() + ".history PARTITION ALL CASCADE" + NO_WAIT);
        compareAndDrop(rig, tables);
    }

    private static void compareAndDrop(ShardRig rig, RollUps tables) throws Exception {
        rig.awaitProgress(); // live rows follow
        rig.whileCalm(sent -> tables.compare(rig.first().sql(), sent));
        rig.first().sql().run("DROP DATABASE " + tables.database());
    }

    /** The rig's reader reads these tables all the time. */
    private static Pipelines.Target targetOf(int turn) {
        return Pipelines.TARGETS.get((turn + turn / 4) % Pipelines.TARGETS.size());
    }

    private static void reprocessTopic(ShardRig rig, Fault fault, int turn) throws Exception {
        runJob(rig, fault, "REPROCESS VIEW " + targetOf(turn).name() + "_mv PARTITION ALL" + NO_WAIT);
    }

    /** The sorting key goes on to tell the same rows apart, and to begin with the sharding key. */
    private static String rebuildOf(int turn) {
        Pipelines.Target target = targetOf(turn);
        return "REBUILD TABLE " + target.name() + " PARTITION BY key % " + (1 + turn % 3) + " ORDER BY (key, "
                + (target.isKeyed() ? "key + " + turn : "offset") + ")";
    }

    private static void rebuild(ShardRig rig, Fault fault, int turn) throws Exception {
        runJob(rig, fault, rebuildOf(turn) + NO_WAIT + ", keep_former_table_seconds = 2");
        awaitNoFormerTable(rig);
    }

    private static void rollBack(ShardRig rig, Fault fault, int turn) throws Exception {
        SqlClient sql = rig.first().sql();
        String definition = "SELECT create_table_query FROM system.tables WHERE database = 'default' AND name = '"
                + targetOf(turn).name() + "'";
        String before = sql.value(definition);
        sql.run(rebuildOf(turn));
        rig.awaitProgress(); // rows that only the feed of the former table has
        String statement = "REBUILD TABLE " + targetOf(turn).name() + " ROLLBACK";
        fault.around().fire(rig, _ -> send(rig, statement));
        Await.until("the table is as before", ShardRig.TIMEOUT,
                () -> sql.value(definition).equals(before) || !sql.run(statement).isEmpty());
        awaitNoFormerTable(rig);
    }

    private static void awaitNoFormerTable(ShardRig rig) throws InterruptedException {
        Await.until("the former table is dropped", ShardRig.TIMEOUT,
                () -> rig.first().sql().number("SELECT count(former_table_until) FROM system.jobs") == 0);
    }

    private static void runJob(ShardRig rig, Fault fault, String statement) throws Exception {
        List<List<String>> earlier = rig.first().sql().rows("SELECT id FROM system.jobs");
        fault.around().fire(rig, _ -> send(rig, statement));
        List<String> seen = new ArrayList<>();
        Await.until("the job has ended", ShardRig.TIMEOUT, () -> {
            rig.first()
                    .sql()
                    .rows("SELECT id, status, concat(waits_for, exception) FROM system.jobs")
                    .stream()
                    .filter(job -> !earlier.contains(job.subList(0, 1)))
                    .forEach(job -> seen.add(job.get(1) + job.get(2)));
            return !seen.isEmpty() && !seen.getLast().startsWith("running");
        }, () -> "it is " + seen.reversed().stream().findFirst());
        assertThat(seen.getLast()).isEqualTo("done");
    }

    private static void send(ShardRig rig, String statement) {
        Thread.ofVirtual().start(() -> {
            try {
                rig.first().sql().run(statement);
            } catch (IOException | InterruptedException e) {
                System.out
                        .println("the statement has lost its node, so only the job tells whether it has worked: " + e);
            }
        });
    }
}
