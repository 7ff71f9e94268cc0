package io.millrace.clustertests.shard;

import io.millrace.clustertests.fault.MultiFault;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A fault at each step of a block whose repeats are dropped, on two shards of two replicas. */
final class RepeatCells {
    private static final String TAKEN = "consume.1.after";
    private static final List<String> STEPS = List.of(TAKEN, "consume.2.after", "consume.5.before", "insert.1.before",
            "insert.1.after", "commit.3.before", "commit.3.after", "insert.3.before", "insert.3.after",
            "consume.7.after",
            "consume.8.after");

    private RepeatCells() {}

    static List<SeriesCell<ShardRig>> all(Supplier<RepeatStream> stream) {
        List<SeriesCell<ShardRig>> cells = new ArrayList<>();
        for (String step : STEPS) {
            cells.add(cell("E1." + step, Blow.KILL.at(step), stream, rig -> {
                awaitStep(rig, step);
                Blow.KILL.strike(rig, step);
            }));
            cells.add(cell("E2." + step, Blow.KILL.at(step) + ", and others take over", stream, rig -> {
                Node victim = awaitStep(rig, step);
                victim.process().kill();
                rig.disarm(step);
                rig.fired();
                var _ = stream.get()
                        .compare(rig.nodes()
                                .stream()
                                .filter(node -> !node.equals(victim))
                                .findFirst()
                                .orElseThrow()
                                .sql());
                rig.heal();
            }));
        }
        for (MultiFault.Kind kind : MultiFault.Kind.values()) {
            cells.add(cell("E3." + CommitCells.name(kind), "a commit with keys meets " + CommitCells.name(kind), stream,
                    rig -> CommitCells.loseMulti(rig, MultiFault.of(kind, "/kafka/"))));
        }
        cells.add(cell("E4.expiry", "keys expire while the stream goes on", stream, rig -> {
            SqlClient sql = rig.first().sql();
            String keys = "SELECT min(timestamp_ms) FROM `.inner_keys." + RepeatStream.QUEUE + "` WHERE NOT is_repeat";
            var _ = stream.get().compare(sql);
            long oldestMs = sql.number(keys);
            Await.until("the oldest keys are gone", ShardRig.TIMEOUT.multipliedBy(5),
                    () -> sql.number(keys) > oldestMs);
            rig.fired();
        }));
        return cells;
    }

    /** The rig's own pipeline is paused meanwhile, so that the fault meets the one with keys. */
    private static SeriesCell<ShardRig> cell(String name, String what, Supplier<RepeatStream> stream,
            SeriesCell.Fault<ShardRig> fault) {
        return new SeriesCell<>(name, what, rig -> {
            rig.first().sql().run("SYSTEM PAUSE " + Pipelines.QUEUE + " PERMANENTLY");
            fault.fire(rig);
            rig.first().sql().run("SYSTEM START " + Pipelines.QUEUE);
            var _ = stream.get().compare(rig.first().sql());
        });
    }

    private static Node awaitStep(ShardRig rig, String step) throws IOException, InterruptedException {
        Blow.lieInWait(rig, step);
        if (step.equals(TAKEN)) { // its consumers start again
            rig.first()
                    .sql()
                    .run("ALTER TABLE " + RepeatStream.QUEUE + " MODIFY SETTING kafka_max_block_size = "
                            + (100_000 + System.nanoTime() % 100_000));
        }
        return HeldSteps.awaitHeld(rig.nodes(), step);
    }
}
